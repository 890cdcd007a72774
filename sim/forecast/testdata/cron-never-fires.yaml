kind: List
items:
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:03:09Z', generation: 1, name: feb30, namespace: cj-never, uid: u0}, spec: {
      concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: 0 0 30 2 *}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:03:09Z', generation: 1, name: yearly, namespace: cj-never, uid: u1},
    spec: {concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: 0 0 1 7 *}}
