kind: List
items:
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:03:09Z', generation: 2, name: report, namespace: cj-missed, uid: u0},
    spec: {concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: '*/5 * * * *', startingDeadlineSeconds: 20}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:03:09Z', generation: 1, name: zero, namespace: cj-missed, uid: u1}, spec: {
      concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: '* * * * *', startingDeadlineSeconds: 0}}
