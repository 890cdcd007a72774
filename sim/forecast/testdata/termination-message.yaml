kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:22Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: msg, namespace: msg, uid: u0}, spec: {backoffLimit: 1, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}}, spec: {
          containers: [{args: [--token=CANARY-arg-3], image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:03:44Z',
          message: Job has reached the specified backoff limit, reason: BackoffLimitExceeded, status: 'True', type: FailureTarget}, {lastTransitionTime: '2026-12-26T17:03:44Z',
          message: Job has reached the specified backoff limit, reason: BackoffLimitExceeded, status: 'True', type: Failed}], failed: 2, startTime: '2026-12-26T17:03:22Z',
      terminating: 0}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:40Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: msg-clzn2,
      namespace: msg, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: msg, uid: u0}], uid: u1}, spec: {containers: [{args: [--token=CANARY-arg-3],
          image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1',
          name: main, restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:43Z', message: "connecting to database\nTraceback (most\
                \ recent call last):\n  File \"/app/m.py\", line 3, in <module>\n    connect()\n  File \"/app/db.py\", line 99, in connect\n    pool.open()\n\
                \  File \"/usr/lib/python3/site-packages/pool.py\", line 1200, in open\n    raise OperationalError(msg)\nOperationalError: password authentication\
                \ failed for user app", reason: Error, startedAt: '2026-12-26T17:03:40Z'}}}], phase: Failed, startTime: '2026-12-26T17:03:40Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:22Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: msg-vv7gs,
      namespace: msg, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: msg, uid: u0}], uid: u2}, spec: {containers: [{args: [--token=CANARY-arg-3],
          image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1',
          name: main, restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:03:30Z', message: "connecting to database\nTraceback (most\
                \ recent call last):\n  File \"/app/m.py\", line 3, in <module>\n    connect()\n  File \"/app/db.py\", line 99, in connect\n    pool.open()\n\
                \  File \"/usr/lib/python3/site-packages/pool.py\", line 1200, in open\n    raise OperationalError(msg)\nOperationalError: password authentication\
                \ failed for user app", reason: Error, startedAt: '2026-12-26T17:03:26Z'}}}], phase: Failed, startTime: '2026-12-26T17:03:26Z'}}
