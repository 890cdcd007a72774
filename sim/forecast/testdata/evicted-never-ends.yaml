kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:19Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: evict, namespace: evict, uid: u0}, spec: {backoffLimit: 4, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {failed: 4, startTime: '2026-12-26T17:03:19Z', terminating: 0}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:43Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: evict-6wrx9,
      namespace: evict, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: evict, uid: u0}], uid: u1}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:03:52Z', message: 'The node was low
            on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', reason: TerminationByKubelet, status: 'True', type: DisruptionTarget}], containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 137, finishedAt: '2026-12-26T17:03:52Z', reason: Error,
              startedAt: '2026-12-26T17:03:43Z'}}}], message: 'The node was low on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', phase: Failed,
      reason: Evicted, startTime: '2026-12-26T17:03:43Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:03:19Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: evict-787jb,
      namespace: evict, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: evict, uid: u0}], uid: u2}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:03:33Z', message: 'The node was low
            on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', reason: TerminationByKubelet, status: 'True', type: DisruptionTarget}], containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 137, finishedAt: '2026-12-26T17:03:33Z', reason: Error,
              startedAt: '2026-12-26T17:03:25Z'}}}], message: 'The node was low on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', phase: Failed,
      reason: Evicted, startTime: '2026-12-26T17:03:25Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:04:12Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: evict-h9kpk,
      namespace: evict, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: evict, uid: u0}], uid: u3}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:04:21Z', message: 'The node was low
            on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', reason: TerminationByKubelet, status: 'True', type: DisruptionTarget}], containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 137, finishedAt: '2026-12-26T17:04:20Z', reason: Error,
              startedAt: '2026-12-26T17:04:12Z'}}}], message: 'The node was low on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', phase: Failed,
      reason: Evicted, startTime: '2026-12-26T17:04:12Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:05:00Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0}, name: evict-l6nkn,
      namespace: evict, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: evict, uid: u0}], uid: u4}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:05:08Z', message: 'The node was low
            on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', reason: TerminationByKubelet, status: 'True', type: DisruptionTarget}], containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 137, finishedAt: '2026-12-26T17:05:08Z', reason: Error,
              startedAt: '2026-12-26T17:05:00Z'}}}], message: 'The node was low on resource: memory. Threshold quantity: 100Mi, available: 52Mi. ', phase: Failed,
      reason: Evicted, startTime: '2026-12-26T17:05:00Z'}}
