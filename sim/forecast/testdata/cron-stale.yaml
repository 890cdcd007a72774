kind: List
items:
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: sync, namespace: default, uid: u-sync, creationTimestamp: '2026-02-01T00:00:00Z'}, spec: {schedule: '*/5
        * * * *', concurrencyPolicy: Allow, jobTemplate: {spec: {template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: 'app:1'}]}}}}},
    status: {lastScheduleTime: '2026-02-25T00:05:00Z'}}
