apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      chapter: jobs
    name: flaky
    namespace: default
    resourceVersion: "28"
    uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
  spec:
    backoffLimit: 10
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
          batch.kubernetes.io/job-name: flaky
          chapter: jobs
          controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
          job-name: flaky
      spec:
        containers:
        - command:
          - python3
          - -c
          - |
            import logging, random, sys
            if random.random() > 0.4:
                logging.error("Task failed")
                sys.exit(1)
            print("Task succeeded")
          image: python:3.13
          imagePullPolicy: IfNotPresent
          name: main
        restartPolicy: Never
        terminationGracePeriodSeconds: 30
  status:
    failed: 3
    ready: 0
    startTime: "2026-01-01T00:00:00Z"
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-01-01T00:01:10Z"
    generateName: flaky-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
      batch.kubernetes.io/job-name: flaky
      chapter: jobs
      controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
      job-name: flaky
    name: flaky-dgk6f
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: flaky
      uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
    resourceVersion: "27"
    uid: 725ce83c-905b-4066-9724-265c81a79740
  spec:
    containers:
    - command:
      - python3
      - -c
      - |
        import logging, random, sys
        if random.random() > 0.4:
            logging.error("Task failed")
            sys.exit(1)
        print("Task succeeded")
      image: python:3.13
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:01:30Z"
      message: pod sandbox is not ready
      observedGeneration: 1
      reason: PodSandboxNotReady
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:01:10Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:01:30Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:01:30Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:01:10Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: python:3.13
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          exitCode: 1
          finishedAt: "2026-01-01T00:01:30Z"
          reason: Error
          startedAt: "2026-01-01T00:01:10Z"
    observedGeneration: 1
    phase: Failed
    qosClass: BestEffort
    startTime: "2026-01-01T00:01:10Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-01-01T00:00:30Z"
    generateName: flaky-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
      batch.kubernetes.io/job-name: flaky
      chapter: jobs
      controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
      job-name: flaky
    name: flaky-fm8gt
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: flaky
      uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
    resourceVersion: "18"
    uid: 8b4277df-0a7c-4f56-8e93-be6d66db64a5
  spec:
    containers:
    - command:
      - python3
      - -c
      - |
        import logging, random, sys
        if random.random() > 0.4:
            logging.error("Task failed")
            sys.exit(1)
        print("Task succeeded")
      image: python:3.13
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:50Z"
      message: pod sandbox is not ready
      observedGeneration: 1
      reason: PodSandboxNotReady
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:30Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:50Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:50Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:30Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: python:3.13
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          exitCode: 1
          finishedAt: "2026-01-01T00:00:50Z"
          reason: Error
          startedAt: "2026-01-01T00:00:30Z"
    observedGeneration: 1
    phase: Failed
    qosClass: BestEffort
    startTime: "2026-01-01T00:00:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generateName: flaky-
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
      batch.kubernetes.io/job-name: flaky
      chapter: jobs
      controller-uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
      job-name: flaky
    name: flaky-qmc6v
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: flaky
      uid: 3e1f5692-f50f-4aaf-9f71-cdbfb77432e4
    resourceVersion: "9"
    uid: 55b66525-bef1-4d76-844e-603a7a4563d5
  spec:
    containers:
    - command:
      - python3
      - -c
      - |
        import logging, random, sys
        if random.random() > 0.4:
            logging.error("Task failed")
            sys.exit(1)
        print("Task succeeded")
      image: python:3.13
      imagePullPolicy: IfNotPresent
      name: main
    nodeName: node-1
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:20Z"
      message: pod sandbox is not ready
      observedGeneration: 1
      reason: PodSandboxNotReady
      status: "False"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:20Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:20Z"
      observedGeneration: 1
      reason: PodFailed
      status: "False"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - image: python:3.13
      imageID: ""
      name: main
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          exitCode: 1
          finishedAt: "2026-01-01T00:00:20Z"
          reason: Error
          startedAt: "2026-01-01T00:00:00Z"
    observedGeneration: 1
    phase: Failed
    qosClass: BestEffort
    startTime: "2026-01-01T00:00:00Z"
kind: List
metadata:
  resourceVersion: ""
