# The output of kubectl get cronjob,job,pod -o yaml on Kubernetes 1.34.3, for real-manifest.yaml and a Deployment.
apiVersion: v1
items:
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"batch/v1","kind":"CronJob","metadata":{"annotations":{},"name":"sync","namespace":"default"},"spec":{"concurrencyPolicy":"Forbid","jobTemplate":{"spec":{"activeDeadlineSeconds":120,"template":{"spec":{"containers":[{"command":["sh","-c","sleep 3"],"image":"busybox:1.35","name":"main"}],"restartPolicy":"Never"}}}},"schedule":"* * * * *"}}
    creationTimestamp: "2027-01-02T01:01:40Z"
    generation: 1
    name: sync
    namespace: default
    resourceVersion: "521"
    uid: b04aa7db-176c-4605-b8ca-c35a0054658b
  spec:
    concurrencyPolicy: Forbid
    failedJobsHistoryLimit: 1
    jobTemplate:
      metadata: {}
      spec:
        activeDeadlineSeconds: 120
        template:
          metadata: {}
          spec:
            containers:
            - command:
              - sh
              - -c
              - sleep 3
              image: busybox:1.35
              imagePullPolicy: IfNotPresent
              name: main
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: '* * * * *'
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: "2027-01-02T01:03:00Z"
    lastSuccessfulTime: "2027-01-02T01:03:08Z"
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      cronjob.kubernetes.io/instantiate: manual
    creationTimestamp: "2027-01-02T01:01:42Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
      batch.kubernetes.io/job-name: by-hand
      controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
      job-name: by-hand
    name: by-hand
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      controller: true
      kind: CronJob
      name: sync
      uid: b04aa7db-176c-4605-b8ca-c35a0054658b
    resourceVersion: "354"
    uid: f7773bda-0363-4598-a9a6-736bdff30d46
  spec:
    activeDeadlineSeconds: 120
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
          batch.kubernetes.io/job-name: by-hand
          controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
          job-name: by-hand
      spec:
        containers:
        - command:
          - sh
          - -c
          - sleep 3
          image: busybox:1.35
          imagePullPolicy: IfNotPresent
          name: main
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: "2027-01-02T01:01:53Z"
    conditions:
    - lastProbeTime: "2027-01-02T01:01:53Z"
      lastTransitionTime: "2027-01-02T01:01:53Z"
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: "True"
      type: SuccessCriteriaMet
    - lastProbeTime: "2027-01-02T01:01:53Z"
      lastTransitionTime: "2027-01-02T01:01:53Z"
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: "True"
      type: Complete
    ready: 0
    startTime: "2027-01-02T01:01:42Z"
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: "2027-01-02T01:02:00Z"
    creationTimestamp: "2027-01-02T01:02:00Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
      batch.kubernetes.io/job-name: sync-29980862
      controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
      job-name: sync-29980862
    name: sync-29980862
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: sync
      uid: b04aa7db-176c-4605-b8ca-c35a0054658b
    resourceVersion: "414"
    uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
  spec:
    activeDeadlineSeconds: 120
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
          batch.kubernetes.io/job-name: sync-29980862
          controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
          job-name: sync-29980862
      spec:
        containers:
        - command:
          - sh
          - -c
          - sleep 3
          image: busybox:1.35
          imagePullPolicy: IfNotPresent
          name: main
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: "2027-01-02T01:02:09Z"
    conditions:
    - lastProbeTime: "2027-01-02T01:02:09Z"
      lastTransitionTime: "2027-01-02T01:02:09Z"
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: "True"
      type: SuccessCriteriaMet
    - lastProbeTime: "2027-01-02T01:02:09Z"
      lastTransitionTime: "2027-01-02T01:02:09Z"
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: "True"
      type: Complete
    ready: 0
    startTime: "2027-01-02T01:02:00Z"
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: "2027-01-02T01:03:00Z"
    creationTimestamp: "2027-01-02T01:03:00Z"
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
      batch.kubernetes.io/job-name: sync-29980863
      controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
      job-name: sync-29980863
    name: sync-29980863
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: sync
      uid: b04aa7db-176c-4605-b8ca-c35a0054658b
    resourceVersion: "518"
    uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
  spec:
    activeDeadlineSeconds: 120
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
          batch.kubernetes.io/job-name: sync-29980863
          controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
          job-name: sync-29980863
      spec:
        containers:
        - command:
          - sh
          - -c
          - sleep 3
          image: busybox:1.35
          imagePullPolicy: IfNotPresent
          name: main
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: "2027-01-02T01:03:08Z"
    conditions:
    - lastProbeTime: "2027-01-02T01:03:08Z"
      lastTransitionTime: "2027-01-02T01:03:08Z"
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: "True"
      type: SuccessCriteriaMet
    - lastProbeTime: "2027-01-02T01:03:08Z"
      lastTransitionTime: "2027-01-02T01:03:08Z"
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: "True"
      type: Complete
    ready: 0
    startTime: "2027-01-02T01:03:00Z"
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T01:01:42Z"
    generateName: by-hand-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
      batch.kubernetes.io/job-name: by-hand
      controller-uid: f7773bda-0363-4598-a9a6-736bdff30d46
      job-name: by-hand
    name: by-hand-wdq4c
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: by-hand
      uid: f7773bda-0363-4598-a9a6-736bdff30d46
    resourceVersion: "353"
    uid: 48c7e26c-7ce2-4f4a-891c-ea53194cce6c
  spec:
    containers:
    - command:
      - sh
      - -c
      - sleep 3
      image: busybox:1.35
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-6bt7s
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-b
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-6bt7s
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:52Z"
      observedGeneration: 1
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:42Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:51Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:51Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:42Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b9a1da3a72ce7b5c589286706b9502e6436fe0edc29b1c7735fd0fc19ee81b95
      image: docker.io/library/busybox:1.35
      imageID: sha256:3ebc26a72d8e51fd487e1b973c0e384d9d12650743b1b5a303b56709073d9877
      lastState: {}
      name: main
      ready: false
      resources: {}
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://b9a1da3a72ce7b5c589286706b9502e6436fe0edc29b1c7735fd0fc19ee81b95
          exitCode: 0
          finishedAt: "2027-01-02T01:01:50Z"
          reason: Completed
          startedAt: "2027-01-02T01:01:47Z"
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-6bt7s
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 192.0.2.12
    hostIPs:
    - ip: 192.0.2.12
    observedGeneration: 1
    phase: Succeeded
    podIP: 10.244.2.3
    podIPs:
    - ip: 10.244.2.3
    qosClass: BestEffort
    startTime: "2027-01-02T01:01:42Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T01:02:00Z"
    generateName: sync-29980862-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
      batch.kubernetes.io/job-name: sync-29980862
      controller-uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
      job-name: sync-29980862
    name: sync-29980862-4mz5j
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: sync-29980862
      uid: 9f8d8b07-f551-4a16-82f7-205fe31bfd09
    resourceVersion: "413"
    uid: 6ee7369b-1276-4da1-8ac2-c49d96829e62
  spec:
    containers:
    - command:
      - sh
      - -c
      - sleep 3
      image: busybox:1.35
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-nczjr
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-nczjr
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:02:08Z"
      observedGeneration: 1
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:02:00Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:02:07Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:02:07Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:02:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://72a5b97aac09685a939b76cf505d6452c7412bf5bc8686424dee72cf076723ee
      image: docker.io/library/busybox:1.35
      imageID: sha256:3ebc26a72d8e51fd487e1b973c0e384d9d12650743b1b5a303b56709073d9877
      lastState: {}
      name: main
      ready: false
      resources: {}
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://72a5b97aac09685a939b76cf505d6452c7412bf5bc8686424dee72cf076723ee
          exitCode: 0
          finishedAt: "2027-01-02T01:02:06Z"
          reason: Completed
          startedAt: "2027-01-02T01:02:03Z"
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-nczjr
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 192.0.2.11
    hostIPs:
    - ip: 192.0.2.11
    observedGeneration: 1
    phase: Succeeded
    podIP: 10.244.1.4
    podIPs:
    - ip: 10.244.1.4
    qosClass: BestEffort
    startTime: "2027-01-02T01:02:00Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T01:03:00Z"
    generateName: sync-29980863-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
      batch.kubernetes.io/job-name: sync-29980863
      controller-uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
      job-name: sync-29980863
    name: sync-29980863-ktn9b
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: sync-29980863
      uid: 0c6e7771-7df9-4cb7-bb30-5486ee6e21cd
    resourceVersion: "517"
    uid: 3089f085-2f6a-44bd-b07b-1efd5e9fd17b
  spec:
    containers:
    - command:
      - sh
      - -c
      - sleep 3
      image: busybox:1.35
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-qdfjq
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-qdfjq
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:03:07Z"
      observedGeneration: 1
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:03:00Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:03:05Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:03:05Z"
      observedGeneration: 1
      reason: PodCompleted
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:03:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://66ab20b756c58137ec7d746d3c14c2fcc880cfc113ad577b47792fcfb3b41e61
      image: docker.io/library/busybox:1.35
      imageID: sha256:3ebc26a72d8e51fd487e1b973c0e384d9d12650743b1b5a303b56709073d9877
      lastState: {}
      name: main
      ready: false
      resources: {}
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://66ab20b756c58137ec7d746d3c14c2fcc880cfc113ad577b47792fcfb3b41e61
          exitCode: 0
          finishedAt: "2027-01-02T01:03:05Z"
          reason: Completed
          startedAt: "2027-01-02T01:03:02Z"
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-qdfjq
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 192.0.2.11
    hostIPs:
    - ip: 192.0.2.11
    observedGeneration: 1
    phase: Succeeded
    podIP: 10.244.1.6
    podIPs:
    - ip: 10.244.1.6
    qosClass: BestEffort
    startTime: "2027-01-02T01:03:00Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T01:01:40Z"
    generateName: web-64b6bf5b7d-
    generation: 2
    labels:
      app: web
      pod-template-hash: 64b6bf5b7d
    name: web-64b6bf5b7d-zkgr2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-64b6bf5b7d
      uid: 11543f98-a6f4-49d6-bd9a-72620f73e1c4
    resourceVersion: "465"
    uid: 39231525-0721-4fa6-9a4a-f9125d10cd5f
  spec:
    containers:
    - command:
      - sleep
      - "99999"
      image: busybox:1.35
      imagePullPolicy: IfNotPresent
      name: web
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-dwf8g
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    ephemeralContainers:
    - command:
      - sleep
      - "5"
      image: busybox:1.35
      imagePullPolicy: IfNotPresent
      name: debugger-zqnhd
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    nodeName: node-b
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-dwf8g
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:47Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:40Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:47Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:47Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-02T01:01:40Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b5d6ef376b486a3c5f5398f65d9651f2a35597d23443ec1a680fed3167ae7f7f
      image: docker.io/library/busybox:1.35
      imageID: sha256:3ebc26a72d8e51fd487e1b973c0e384d9d12650743b1b5a303b56709073d9877
      lastState: {}
      name: web
      ready: true
      resources: {}
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2027-01-02T01:01:47Z"
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-dwf8g
        readOnly: true
        recursiveReadOnly: Disabled
    ephemeralContainerStatuses:
    - containerID: containerd://1baef5077ce5a8993c0f7d163cc096af3c7942a1ee7b7c70f65d555ced0bd352
      image: docker.io/library/busybox:1.35
      imageID: sha256:3ebc26a72d8e51fd487e1b973c0e384d9d12650743b1b5a303b56709073d9877
      lastState: {}
      name: debugger-zqnhd
      ready: false
      resources: {}
      restartCount: 0
      state:
        terminated:
          containerID: containerd://1baef5077ce5a8993c0f7d163cc096af3c7942a1ee7b7c70f65d555ced0bd352
          exitCode: 0
          finishedAt: "2027-01-02T01:02:32Z"
          reason: Completed
          startedAt: "2027-01-02T01:02:27Z"
    hostIP: 192.0.2.12
    hostIPs:
    - ip: 192.0.2.12
    observedGeneration: 2
    phase: Running
    podIP: 10.244.2.2
    podIPs:
    - ip: 10.244.2.2
    qosClass: BestEffort
    startTime: "2027-01-02T01:01:40Z"
kind: List
metadata:
  resourceVersion: ""
