kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {name: load, namespace: shop, uid: u1, creationTimestamp: '2026-03-01T10:00:00Z'}, spec: {activeDeadlineSeconds: 600,
      template: {spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}]}}}, status: {startTime: '2026-03-01T10:00:00Z', conditions: [{type: Failed,
          status: 'True', reason: DeadlineExceeded, lastTransitionTime: '2026-03-01T10:10:00Z'}]}}
