kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:08Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: perindex, namespace: perindex, uid: u0}, spec: {backoffLimit: 2147483647, backoffLimitPerIndex: 4, completionMode: Indexed, completions: 5, parallelism: 2,
      podReplacementPolicy: TerminatingOrFailed, selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}},
        spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {completedIndexes: '0,2', failed: 4, failedIndexes: '',
      startTime: '2026-12-26T17:03:08Z', succeeded: 2, terminating: 0}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '0', batch.kubernetes.io/job-index-failure-count: '0'}, creationTimestamp: '2026-12-26T17:03:08Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '0'}, name: perindex-0-lmjgv, namespace: perindex,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u1}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], hostname: perindex-0, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main,
          restartCount: 0, state: {terminated: {exitCode: 0, finishedAt: '2026-12-26T17:03:13Z', reason: Completed, startedAt: '2026-12-26T17:03:09Z'}}}],
      phase: Succeeded, startTime: '2026-12-26T17:03:09Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '1', batch.kubernetes.io/job-index-failure-count: '2'}, creationTimestamp: '2026-12-26T17:03:50Z',
      finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '1'},
      name: perindex-1-fdmqf, namespace: perindex, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u2},
    spec: {containers: [{image: 'registry.example/app:1', name: main}], hostname: perindex-1, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:54Z', reason: Error,
              startedAt: '2026-12-26T17:03:50Z'}}}], phase: Failed, startTime: '2026-12-26T17:03:50Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '1', batch.kubernetes.io/job-index-failure-count: '0'}, creationTimestamp: '2026-12-26T17:03:08Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '1'}, name: perindex-1-gzhrl, namespace: perindex,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u3}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], hostname: perindex-1, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main,
          restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:13Z', reason: Error, startedAt: '2026-12-26T17:03:09Z'}}}], phase: Failed,
      startTime: '2026-12-26T17:03:09Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '1', batch.kubernetes.io/job-index-failure-count: '1'}, creationTimestamp: '2026-12-26T17:03:23Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '1'}, name: perindex-1-sflgn, namespace: perindex,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u4}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], hostname: perindex-1, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main,
          restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:30Z', reason: Error, startedAt: '2026-12-26T17:03:26Z'}}}], phase: Failed,
      startTime: '2026-12-26T17:03:26Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '2', batch.kubernetes.io/job-index-failure-count: '0'}, creationTimestamp: '2026-12-26T17:03:14Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '2'}, name: perindex-2-mrhmd, namespace: perindex,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u5}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], hostname: perindex-2, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main,
          restartCount: 0, state: {terminated: {exitCode: 0, finishedAt: '2026-12-26T17:03:25Z', reason: Completed, startedAt: '2026-12-26T17:03:19Z'}}}],
      phase: Succeeded, startTime: '2026-12-26T17:03:19Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '3', batch.kubernetes.io/job-index-failure-count: '2'}, creationTimestamp: '2026-12-26T17:04:06Z',
      finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '3'},
      name: perindex-3-j42l6, namespace: perindex, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u6},
    spec: {containers: [{image: 'registry.example/app:1', name: main}], hostname: perindex-3, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:04:10Z', reason: Error,
              startedAt: '2026-12-26T17:04:06Z'}}}], phase: Failed, startTime: '2026-12-26T17:04:06Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '3', batch.kubernetes.io/job-index-failure-count: '0'}, creationTimestamp: '2026-12-26T17:03:25Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '3'}, name: perindex-3-k687v, namespace: perindex,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u7}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], hostname: perindex-3, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main,
          restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:31Z', reason: Error, startedAt: '2026-12-26T17:03:27Z'}}}], phase: Failed,
      startTime: '2026-12-26T17:03:27Z'}}
- {apiVersion: v1, kind: Pod, metadata: {annotations: {batch.kubernetes.io/job-completion-index: '3', batch.kubernetes.io/job-index-failure-count: '1'}, creationTimestamp: '2026-12-26T17:03:41Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u0, batch.kubernetes.io/job-completion-index: '3'}, name: perindex-3-sjkxh, namespace: perindex,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: perindex, uid: u0}], uid: u8}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], hostname: perindex-3, nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main,
          restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:46Z', reason: Error, startedAt: '2026-12-26T17:03:41Z'}}}], phase: Failed,
      startTime: '2026-12-26T17:03:41Z'}}
