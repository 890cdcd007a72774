apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: "2026-03-02T10:00:00Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      batch.kubernetes.io/job-name: migrate
      controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      job-name: migrate
    name: migrate
    namespace: default
    resourceVersion: "28"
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
        - image: migrate:1
          imagePullPolicy: IfNotPresent
          name: main
        restartPolicy: Never
        terminationGracePeriodSeconds: 30
  status:
    failed: 3
    ready: 0
    startTime: "2026-03-02T10:00:00Z"
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-03-02T10:01:10Z"
    generateName: migrate-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      batch.kubernetes.io/job-name: migrate
      controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      job-name: migrate
    name: migrate-4ngcs
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: migrate
      uid: 1286e790-2693-434d-a07c-55c06d309caf
    resourceVersion: "27"
    uid: d14639a5-d859-4a52-bfd7-136db0dfd1ed
  spec:
    containers:
    - image: migrate:1
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:01:30Z"
      message: pod sandbox is not ready
      observedGeneration: 1
      reason: PodSandboxNotReady
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:01:10Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:01:30Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:01:30Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:01:10Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: migrate:1
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          exitCode: 1
          finishedAt: "2026-03-02T10:01:30Z"
          reason: Error
          startedAt: "2026-03-02T10:01:10Z"
    observedGeneration: 1
    phase: Failed
    qosClass: BestEffort
    startTime: "2026-03-02T10:01:10Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-03-02T10:00:30Z"
    generateName: migrate-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      batch.kubernetes.io/job-name: migrate
      controller-uid: 1286e790-2693-434d-a07c-55c06d309caf
      job-name: migrate
    name: migrate-k6sb8
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: migrate
      uid: 1286e790-2693-434d-a07c-55c06d309caf
    resourceVersion: "18"
    uid: 5d62d083-2022-4189-a53a-77684fd029e1
  spec:
    containers:
    - image: migrate:1
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:50Z"
      message: pod sandbox is not ready
      observedGeneration: 1
      reason: PodSandboxNotReady
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:30Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:50Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:50Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:30Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: migrate:1
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          exitCode: 1
          finishedAt: "2026-03-02T10:00:50Z"
          reason: Error
          startedAt: "2026-03-02T10:00:30Z"
    observedGeneration: 1
    phase: Failed
    qosClass: BestEffort
    startTime: "2026-03-02T10:00:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-03-02T10:00:00Z"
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
    resourceVersion: "9"
    uid: cd334edb-0f51-4d95-8948-50c7355c808c
  spec:
    containers:
    - image: migrate:1
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:20Z"
      message: pod sandbox is not ready
      observedGeneration: 1
      reason: PodSandboxNotReady
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:00Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:20Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:20Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-03-02T10:00:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: migrate:1
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          exitCode: 1
          finishedAt: "2026-03-02T10:00:20Z"
          reason: Error
          startedAt: "2026-03-02T10:00:00Z"
    observedGeneration: 1
    phase: Failed
    qosClass: BestEffort
    startTime: "2026-03-02T10:00:00Z"
kind: List
metadata:
  resourceVersion: ""
