kind: List
items:
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:12:18Z', generation: 1, name: legacy, namespace: tz, uid: u0}, spec: {
      concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: CRON_TZ=Europe/Berlin 0 3 * * *}}
- {apiVersion: batch/v1, kind: Job, metadata: {annotations: {batch.kubernetes.io/job-tracking: ''}, creationTimestamp: '2026-12-26T17:12:19Z', generation: 1,
      name: other, namespace: tz, uid: u1}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:12:19Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:12:19Z', finalizers: [batch.kubernetes.io/job-tracking], name: other-6qm4r, namespace: tz,
      ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: other, uid: u1}], uid: u2}, spec: {containers: [{image: 'registry.example/app:1',
          name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {
            waiting: {message: secret "db" not found, reason: CreateContainerConfigError}}}], phase: Pending, startTime: '2026-12-26T17:12:19Z'}}
