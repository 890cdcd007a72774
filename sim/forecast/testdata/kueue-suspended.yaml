kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:03:08Z', generation: 1, labels: {kueue.x-k8s.io/queue-name: team-a}, name: kueue,
      namespace: kueue, uid: u0}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, suspend: true, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}},
        spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:03:09Z',
          message: Job suspended, reason: JobSuspended, status: 'True', type: Suspended}], terminating: 0}}
