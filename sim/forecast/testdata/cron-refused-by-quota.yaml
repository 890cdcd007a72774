kind: List
items:
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:03:09Z', generation: 1, name: backup, namespace: cj-quota, uid: u0},
    spec: {concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: '* * * * *'}}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:04:00Z', involvedObject: {apiVersion: batch/v1, kind: CronJob, name: backup, namespace: cj-quota, uid: u0},
    kind: Event, lastTimestamp: '2026-12-26T17:04:41Z', message: 'Error creating job: jobs.batch "backup-29971744" is forbidden: exceeded quota: q, requested:
      count/jobs.batch=1, used: count/jobs.batch=0, limited: count/jobs.batch=0', metadata: {namespace: cj-quota}, reason: FailedCreate, type: Warning}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:05:22Z', involvedObject: {apiVersion: batch/v1, kind: CronJob, name: backup, namespace: cj-quota, uid: u0},
    kind: Event, lastTimestamp: '2026-12-26T17:05:22Z', message: 'Error creating job: jobs.batch "backup-29971745" is forbidden: exceeded quota: q, requested:
      count/jobs.batch=1, used: count/jobs.batch=0, limited: count/jobs.batch=0', metadata: {namespace: cj-quota}, reason: FailedCreate, type: Warning}
