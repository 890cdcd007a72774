kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:14Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: ok-15, namespace: busy, uid: u0}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {completionTime: '2026-12-26T17:03:24Z', conditions: [
        {lastTransitionTime: '2026-12-26T17:03:24Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: SuccessCriteriaMet},
        {lastTransitionTime: '2026-12-26T17:03:24Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: Complete}],
      startTime: '2026-12-26T17:03:14Z', succeeded: 1, terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:14Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u1},
      name: ok-16, namespace: busy, uid: u1}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u1}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u1}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {completionTime: '2026-12-26T17:03:24Z', conditions: [
        {lastTransitionTime: '2026-12-26T17:03:24Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: SuccessCriteriaMet},
        {lastTransitionTime: '2026-12-26T17:03:24Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: Complete}],
      startTime: '2026-12-26T17:03:14Z', succeeded: 1, terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u2},
      name: ok-17, namespace: busy, uid: u2}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u2}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u2}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {completionTime: '2026-12-26T17:03:27Z', conditions: [
        {lastTransitionTime: '2026-12-26T17:03:27Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: SuccessCriteriaMet},
        {lastTransitionTime: '2026-12-26T17:03:27Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: Complete}],
      startTime: '2026-12-26T17:03:15Z', succeeded: 1, terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u3},
      name: ok-18, namespace: busy, uid: u3}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u3}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u3}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:03:15Z', terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u4},
      name: ok-19, namespace: busy, uid: u4}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u4}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u4}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:03:15Z', terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u5},
      name: ok-20, namespace: busy, uid: u5}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u5}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u5}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:03:15Z', terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:18Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u6},
      name: z-oom, namespace: busy, uid: u6}, spec: {backoffLimit: 1, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u6}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u6}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main, resources: {limits: {memory: 64Mi}}}], restartPolicy: Never}}}, status: {conditions: [
        {lastTransitionTime: '2026-12-26T17:03:44Z', message: Job has reached the specified backoff limit, reason: BackoffLimitExceeded, status: 'True', type: FailureTarget},
        {lastTransitionTime: '2026-12-26T17:03:44Z', message: Job has reached the specified backoff limit, reason: BackoffLimitExceeded, status: 'True', type: Failed}],
      failed: 2, startTime: '2026-12-26T17:03:18Z', terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:18Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u7},
      name: z-secret, namespace: busy, uid: u7}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u7}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u7}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:03:18Z', terminating: 0}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:14Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: ok-15-54df2,
      namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: ok-15, uid: u0}], uid: u8}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {
            terminated: {exitCode: 0, finishedAt: '2026-12-26T17:03:23Z', reason: Completed, startedAt: '2026-12-26T17:03:18Z'}}}], phase: Succeeded, startTime: '2026-12-26T17:03:18Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:14Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u1}, name: ok-16-2q9sw,
      namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: ok-16, uid: u1}], uid: u9}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {
            terminated: {exitCode: 0, finishedAt: '2026-12-26T17:03:23Z', reason: Completed, startedAt: '2026-12-26T17:03:19Z'}}}], phase: Succeeded, startTime: '2026-12-26T17:03:19Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u2}, name: ok-17-dt5c6,
      namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: ok-17, uid: u2}], uid: u10}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {
            terminated: {exitCode: 0, finishedAt: '2026-12-26T17:03:26Z', reason: Completed, startedAt: '2026-12-26T17:03:23Z'}}}], phase: Succeeded, startTime: '2026-12-26T17:03:23Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u3}, name: ok-18-7d7zf, namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job,
          name: ok-18, uid: u3}], uid: u11}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {
      containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {running: {startedAt: '2026-12-26T17:03:23Z'}}}], phase: Running,
      startTime: '2026-12-26T17:03:23Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u4}, name: ok-19-vvl7m, namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job,
          name: ok-19, uid: u4}], uid: u12}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {
      containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {running: {startedAt: '2026-12-26T17:03:23Z'}}}], phase: Running,
      startTime: '2026-12-26T17:03:23Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:15Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u5}, name: ok-20-8jnkf, namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job,
          name: ok-20, uid: u5}], uid: u13}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {
      containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {running: {startedAt: '2026-12-26T17:03:23Z'}}}], phase: Running,
      startTime: '2026-12-26T17:03:23Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:39Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u6}, name: z-oom-c8fqb,
      namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: z-oom, uid: u6}], uid: u14}, spec: {containers: [{image: 'registry.example/app:1',
          name: main, resources: {limits: {memory: 64Mi}, requests: {memory: 64Mi}}}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 137, finishedAt: '2026-12-26T17:03:43Z', reason: OOMKilled,
              startedAt: '2026-12-26T17:03:39Z'}}}], phase: Failed, startTime: '2026-12-26T17:03:39Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:18Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u6}, name: z-oom-mq24q,
      namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: z-oom, uid: u6}], uid: u15}, spec: {containers: [{image: 'registry.example/app:1',
          name: main, resources: {limits: {memory: 64Mi}, requests: {memory: 64Mi}}}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 137, finishedAt: '2026-12-26T17:03:29Z', reason: OOMKilled,
              startedAt: '2026-12-26T17:03:24Z'}}}], phase: Failed, startTime: '2026-12-26T17:03:24Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:18Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u7}, name: z-secret-tlxg2, namespace: busy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job,
          name: z-secret, uid: u7}], uid: u16}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {
      containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {waiting: {message: secret "db" not found, reason: CreateContainerConfigError}}}],
      phase: Pending, startTime: '2026-12-26T17:03:24Z'}}
