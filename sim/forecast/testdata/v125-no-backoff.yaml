kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {annotations: {batch.kubernetes.io/job-tracking: ''}, creationTimestamp: '2026-12-26T17:07:58Z', generation: 1,
      name: again, namespace: pfp, uid: u0}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, template: {spec: {containers: [
            {image: 'app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, failed: 2, startTime: '2026-12-26T17:07:58Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:07:58Z', name: again-8vhj6, namespace: pfp, ownerReferences: [{apiVersion: batch/v1,
          controller: true, kind: Job, name: again, uid: u0}], uid: u1}, spec: {containers: [{image: 'app:1', name: main}], nodeName: n1, restartPolicy: Never},
    status: {containerStatuses: [{image: 'app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:08:04Z', reason: Error,
              startedAt: '2026-12-26T17:07:58Z'}}}], phase: Failed, startTime: '2026-12-26T17:07:58Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:08:10Z', finalizers: [batch.kubernetes.io/job-tracking], name: again-gpqwk, namespace: pfp,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: again, uid: u0}], uid: u2}, spec: {containers: [{image: 'app:1', name: main}],
      nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'app:1', name: main, restartCount: 0, state: {running: {startedAt: '2026-12-26T17:08:11Z'}}}],
      phase: Running, startTime: '2026-12-26T17:08:11Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:08:04Z', name: again-q88q5, namespace: pfp, ownerReferences: [{apiVersion: batch/v1,
          controller: true, kind: Job, name: again, uid: u0}], uid: u3}, spec: {containers: [{image: 'app:1', name: main}], nodeName: n1, restartPolicy: Never},
    status: {containerStatuses: [{image: 'app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 1, finishedAt: '2026-12-26T17:08:10Z', reason: Error,
              startedAt: '2026-12-26T17:08:05Z'}}}], phase: Failed, startTime: '2026-12-26T17:08:05Z'}}
