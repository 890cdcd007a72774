kind: List
items:
- kind: Job
  metadata: {name: endless-pull, namespace: default, creationTimestamp: "2027-01-01T10:48:08Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: Never, containers: [{name: main, image: "example.com/endless:1"}]}}}
  status: {startTime: "2027-01-01T10:48:08Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:53:08Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:53:15Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:48:08.716527Z", message: "Successfully assigned default/endless-pull-hbcdd to node-a", involvedObject: {kind: Pod, name: endless-pull-hbcdd, namespace: default}}
- {kind: Event, reason: Pulling, type: Normal, lastTimestamp: "2027-01-01T10:48:09Z", message: "Pulling image \"example.com/endless:1\"", involvedObject: {kind: Pod, name: endless-pull-hbcdd, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:53:13Z", message: "Successfully pulled image \"example.com/endless:1\" in 1m20.022s (5m4.159s including waiting). Image size: 2130515 bytes.", involvedObject: {kind: Pod, name: endless-pull-hbcdd, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:53:13Z", message: "Created container: main", involvedObject: {kind: Pod, name: endless-pull-hbcdd, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:53:13Z", message: "Started container main", involvedObject: {kind: Pod, name: endless-pull-hbcdd, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Killing, type: Normal, lastTimestamp: "2027-01-01T10:53:14Z", message: "Stopping container main", involvedObject: {kind: Pod, name: endless-pull-hbcdd, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:48:08Z", message: "Created pod: endless-pull-hbcdd", involvedObject: {kind: Job, name: endless-pull, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:53:08Z", message: "Deleted pod: endless-pull-hbcdd", involvedObject: {kind: Job, name: endless-pull, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:53:15Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: endless-pull, namespace: default}}
