kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:07:27Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: low, namespace: preempt, uid: u0}, spec: {backoffLimit: 0, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main, resources: {requests: {cpu: '6'}}}], restartPolicy: Never}}}, status: {conditions: [
        {lastTransitionTime: '2026-12-26T17:07:41Z', message: Job has reached the specified backoff limit, reason: BackoffLimitExceeded, status: 'True', type: FailureTarget},
        {lastTransitionTime: '2026-12-26T17:07:41Z', message: Job has reached the specified backoff limit, reason: BackoffLimitExceeded, status: 'True', type: Failed}],
      failed: 1, startTime: '2026-12-26T17:07:27Z', terminating: 0}}
- {apiVersion: v1, eventTime: '2026-12-26T17:07:40.796630Z', involvedObject: {apiVersion: v1, kind: Pod, name: low-hzg9s, namespace: preempt, uid: u1}, kind: Event,
    message: Preempted by pod ea480ecc-0f72-4eea-8fda-2028f04f0a09 on node n1, metadata: {namespace: preempt}, reason: Preempted, type: Normal}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:07:27Z', involvedObject: {apiVersion: batch/v1, kind: Job, name: low, namespace: preempt, uid: u0}, kind: Event,
    lastTimestamp: '2026-12-26T17:07:27Z', message: 'Created pod: low-hzg9s', metadata: {namespace: preempt}, reason: SuccessfulCreate, type: Normal}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:07:42Z', involvedObject: {apiVersion: batch/v1, kind: Job, name: low, namespace: preempt, uid: u0}, kind: Event,
    lastTimestamp: '2026-12-26T17:07:42Z', message: Job has reached the specified backoff limit, metadata: {namespace: preempt}, reason: BackoffLimitExceeded,
    type: Warning}
