apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      batch.kubernetes.io/job-name: migrate
      controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      job-name: migrate
    name: migrate
    namespace: default
    resourceVersion: "3"
    uid: 1286e790-2693-434d-a07c-55c06d309caf
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
          batch.kubernetes.io/job-name: migrate
          controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
          job-name: migrate
      spec:
        containers:
        - envFrom:
          - secretRef:
              name: db
          image: app:1
          imagePullPolicy: IfNotPresent
          name: main
        restartPolicy: Never
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: "2026-01-01T00:00:00Z"
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: migrate-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      batch.kubernetes.io/job-name: migrate
      controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      job-name: migrate
    name: migrate-zgkv8
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: migrate
      uid: 1286e790-2693-434d-a07c-55c06d309caf
    resourceVersion: "5"
    uid: cd334edb-0f51-4d95-8948-50c7355c808c
  spec:
    containers:
    - envFrom:
      - secretRef:
          name: db
      image: app:1
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      message: 'containers with unready status: [main]'
      observedGeneration: 1
      reason: ContainersNotReady
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      message: 'containers with unready status: [main]'
      observedGeneration: 1
      reason: ContainersNotReady
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: app:1
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        waiting:
          message: secret "db" not found
          reason: CreateContainerConfigError
    observedGeneration: 1
    phase: Pending
    qosClass: BestEffort
    startTime: "2026-01-01T00:00:00Z"
- apiVersion: v1
  count: 1
  firstTimestamp: "2026-01-01T00:00:00Z"
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: migrate-zgkv8
    namespace: default
    uid: cd334edb-0f51-4d95-8948-50c7355c808c
  kind: Event
  lastTimestamp: "2026-01-01T00:00:00Z"
  message: Successfully assigned default/migrate-zgkv8 to node-1
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    name: migrate-zgkv8.18867251edfa0002
    namespace: default
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ""
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  firstTimestamp: "2026-01-01T00:00:00Z"
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{main}
    kind: Pod
    name: migrate-zgkv8
    namespace: default
    uid: cd334edb-0f51-4d95-8948-50c7355c808c
  kind: Event
  lastTimestamp: "2026-01-01T00:00:00Z"
  message: Pulling image "app:1"
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    name: migrate-zgkv8.18867251edfa0003
    namespace: default
  reason: Pulling
  reportingComponent: kubelet
  reportingInstance: node-1
  source:
    component: kubelet
    host: node-1
  type: Normal
- apiVersion: v1
  count: 1
  firstTimestamp: "2026-01-01T00:00:00Z"
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{main}
    kind: Pod
    name: migrate-zgkv8
    namespace: default
    uid: cd334edb-0f51-4d95-8948-50c7355c808c
  kind: Event
  lastTimestamp: "2026-01-01T00:00:00Z"
  message: 'Successfully pulled image "app:1" in 0s (0s including waiting). Image
    size: 0 bytes.'
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    name: migrate-zgkv8.18867251edfa0004
    namespace: default
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-1
  source:
    component: kubelet
    host: node-1
  type: Normal
- apiVersion: v1
  count: 1
  firstTimestamp: "2026-01-01T00:00:00Z"
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{main}
    kind: Pod
    name: migrate-zgkv8
    namespace: default
    uid: cd334edb-0f51-4d95-8948-50c7355c808c
  kind: Event
  lastTimestamp: "2026-01-01T00:00:00Z"
  message: 'Error: secret "db" not found'
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    name: migrate-zgkv8.18867251edfa0005
    namespace: default
  reason: Failed
  reportingComponent: kubelet
  reportingInstance: node-1
  source:
    component: kubelet
    host: node-1
  type: Warning
- apiVersion: v1
  count: 1
  firstTimestamp: "2026-01-01T00:00:00Z"
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: migrate
    namespace: default
    uid: 1286e790-2693-434d-a07c-55c06d309caf
  kind: Event
  lastTimestamp: "2026-01-01T00:00:00Z"
  message: 'Created pod: migrate-zgkv8'
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    name: migrate.18867251edfa0001
    namespace: default
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ""
  source:
    component: job-controller
  type: Normal
kind: List
metadata:
  resourceVersion: ""
