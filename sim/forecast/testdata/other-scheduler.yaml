kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:07:28Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: sched, namespace: selector, uid: u0}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never, schedulerName: volcano}}}, status: {active: 1, startTime: '2026-12-26T17:07:28Z',
      terminating: 0}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:07:28Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u0}, name: sched-mt8k4, namespace: selector, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job,
          name: sched, uid: u0}], uid: u1}, spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never, schedulerName: volcano},
    status: {phase: Pending}}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:07:28Z', involvedObject: {apiVersion: batch/v1, kind: Job, name: sched, namespace: selector, uid: u0}, kind: Event,
    lastTimestamp: '2026-12-26T17:07:28Z', message: 'Created pod: sched-mt8k4', metadata: {namespace: selector}, reason: SuccessfulCreate, type: Normal}
