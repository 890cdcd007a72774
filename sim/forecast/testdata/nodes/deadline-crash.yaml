kind: List
items:
- kind: Job
  metadata: {name: crash, namespace: default, creationTimestamp: "2027-01-01T10:48:04Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: "busybox:1.35"}]}}}
  status: {startTime: "2027-01-01T10:48:04Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:53:04Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:53:05Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:48:04.460638Z", message: "Successfully assigned default/crash-c4csg to node-b", involvedObject: {kind: Pod, name: crash-c4csg, namespace: default}}
- {kind: Event, reason: Pulled, type: Normal, count: 6, firstTimestamp: "2027-01-01T10:48:05Z", lastTimestamp: "2027-01-01T10:51:37Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: crash-c4csg, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, count: 6, firstTimestamp: "2027-01-01T10:48:05Z", lastTimestamp: "2027-01-01T10:51:37Z", message: "Created container: main", involvedObject: {kind: Pod, name: crash-c4csg, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, count: 6, firstTimestamp: "2027-01-01T10:48:05Z", lastTimestamp: "2027-01-01T10:51:37Z", message: "Started container main", involvedObject: {kind: Pod, name: crash-c4csg, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: BackOff, type: Warning, count: 18, firstTimestamp: "2027-01-01T10:48:26Z", lastTimestamp: "2027-01-01T10:52:55Z", message: "Back-off restarting failed container main in pod crash-c4csg_default(cc071565-0b40-47c7-b8b9-7831fbb68155)", involvedObject: {kind: Pod, name: crash-c4csg, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:48:04Z", message: "Created pod: crash-c4csg", involvedObject: {kind: Job, name: crash, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:53:04Z", message: "Deleted pod: crash-c4csg", involvedObject: {kind: Job, name: crash, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:53:05Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: crash, namespace: default}}
