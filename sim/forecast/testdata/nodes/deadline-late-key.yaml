kind: List
items:
- kind: Job
  metadata: {name: late-key, namespace: default, creationTimestamp: "2027-01-01T10:47:56Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: Never, containers: [{name: main, image: "busybox:1.35"}]}}}
  status: {startTime: "2027-01-01T10:47:56Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:56Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:57Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:47:56.975554Z", message: "Successfully assigned default/late-key-9hpmf to node-b", involvedObject: {kind: Pod, name: late-key-9hpmf, namespace: default}}
- {kind: Event, reason: Pulled, type: Normal, count: 18, firstTimestamp: "2027-01-01T10:47:57Z", lastTimestamp: "2027-01-01T10:51:24Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: late-key-9hpmf, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Failed, type: Warning, count: 17, firstTimestamp: "2027-01-01T10:47:57Z", lastTimestamp: "2027-01-01T10:51:12Z", message: "Error: secret \"db\" not found", involvedObject: {kind: Pod, name: late-key-9hpmf, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:51:24Z", message: "Created container: main", involvedObject: {kind: Pod, name: late-key-9hpmf, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:51:24Z", message: "Started container main", involvedObject: {kind: Pod, name: late-key-9hpmf, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Killing, type: Normal, lastTimestamp: "2027-01-01T10:52:56Z", message: "Stopping container main", involvedObject: {kind: Pod, name: late-key-9hpmf, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:47:56Z", message: "Created pod: late-key-9hpmf", involvedObject: {kind: Job, name: late-key, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:52:56Z", message: "Deleted pod: late-key-9hpmf", involvedObject: {kind: Job, name: late-key, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:52:57Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: late-key, namespace: default}}
