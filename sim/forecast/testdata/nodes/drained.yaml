kind: List
items:
- kind: Job
  metadata: {creationTimestamp: "2026-12-27T14:19:01Z", name: drained, namespace: default, uid: "8d121902"}
  spec: {backoffLimit: 0, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed, suspend: false, template: {spec: {containers: [{command: [sh, "-c", "trap 'exit 143' TERM; sleep 90 & wait"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}}}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:19:24Z", message: "Job has reached the specified backoff limit", reason: BackoffLimitExceeded, status: "True", type: FailureTarget}, {lastTransitionTime: "2026-12-27T14:19:27Z", message: "Job has reached the specified backoff limit", reason: BackoffLimitExceeded, status: "True", type: Failed}], failed: 1, startTime: "2026-12-27T14:19:01Z", terminating: 0}
- {eventTime: "2026-12-27T14:19:01.576322Z", involvedObject: {kind: Pod, name: drained-kplvq, namespace: default}, kind: Event, message: "Successfully assigned default/drained-kplvq to node-b", reason: Scheduled}
- {count: 1, firstTimestamp: "2026-12-27T14:19:03Z", involvedObject: {fieldPath: "spec.containers{main}", kind: Pod, name: drained-kplvq, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:19:03Z", message: "Started container main", reason: Started}
- {count: 1, firstTimestamp: "2026-12-27T14:19:23Z", involvedObject: {fieldPath: "spec.containers{main}", kind: Pod, name: drained-kplvq, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:19:23Z", message: "Stopping container main", reason: Killing}
- {count: 1, firstTimestamp: "2026-12-27T14:19:01Z", involvedObject: {kind: Job, name: drained, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:19:01Z", message: "Created pod: drained-kplvq", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:19:27Z", involvedObject: {kind: Job, name: drained, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:19:27Z", message: "Job has reached the specified backoff limit", reason: BackoffLimitExceeded}
- {count: 1, firstTimestamp: "2026-12-27T14:19:30Z", involvedObject: {kind: Node, name: node-b}, kind: Event, lastTimestamp: "2026-12-27T14:19:30Z", message: "Node node-b status is now: NodeNotSchedulable", reason: NodeNotSchedulable}
