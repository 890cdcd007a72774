kind: List
items:
- kind: Job
  metadata: {name: vanished, namespace: default, creationTimestamp: "2027-01-01T10:48:10Z"}
  spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, containers: [{name: main, image: "busybox:1.35"}]}}}
  status: {startTime: "2027-01-01T10:48:10Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: BackoffLimitExceeded, lastTransitionTime: "2027-01-01T10:56:09Z"}, {type: Failed, status: "True", reason: BackoffLimitExceeded, lastTransitionTime: "2027-01-01T10:56:09Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:48:10.125528Z", message: "Successfully assigned default/vanished-tbxr9 to node-a", involvedObject: {kind: Pod, name: vanished-tbxr9, namespace: default}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:48:10Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: vanished-tbxr9, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:48:10Z", message: "Created container: main", involvedObject: {kind: Pod, name: vanished-tbxr9, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:48:11Z", message: "Started container main", involvedObject: {kind: Pod, name: vanished-tbxr9, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: NodeNotReady, type: Warning, lastTimestamp: "2027-01-01T10:54:53Z", message: "Node is not ready", involvedObject: {kind: Pod, name: vanished-tbxr9, namespace: default}}
- {kind: Event, reason: TaintManagerEviction, type: Normal, lastTimestamp: "2027-01-01T10:56:09Z", message: "Cancelling deletion of Pod default/vanished-tbxr9", involvedObject: {kind: Pod, name: vanished-tbxr9, namespace: default}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:48:10Z", message: "Created pod: vanished-tbxr9", involvedObject: {kind: Job, name: vanished, namespace: default}}
- {kind: Event, reason: BackoffLimitExceeded, type: Warning, lastTimestamp: "2027-01-01T10:56:09Z", message: "Job has reached the specified backoff limit", involvedObject: {kind: Job, name: vanished, namespace: default}}
