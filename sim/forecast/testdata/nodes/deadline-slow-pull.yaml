kind: List
items:
- kind: Job
  metadata: {name: slow-pull, namespace: default, creationTimestamp: "2027-01-01T10:47:54Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: Never, containers: [{name: main, image: "example.com/slow:1"}]}}}
  status: {startTime: "2027-01-01T10:47:54Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:54Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:55Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:47:54.321544Z", message: "Successfully assigned default/slow-pull-xp44s to node-a", involvedObject: {kind: Pod, name: slow-pull-xp44s, namespace: default}}
- {kind: Event, reason: Pulling, type: Normal, lastTimestamp: "2027-01-01T10:47:55Z", message: "Pulling image \"example.com/slow:1\"", involvedObject: {kind: Pod, name: slow-pull-xp44s, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:51:53Z", message: "Successfully pulled image \"example.com/slow:1\" in 3m58.445s (3m58.445s including waiting). Image size: 2130515 bytes.", involvedObject: {kind: Pod, name: slow-pull-xp44s, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:51:53Z", message: "Created container: main", involvedObject: {kind: Pod, name: slow-pull-xp44s, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:51:53Z", message: "Started container main", involvedObject: {kind: Pod, name: slow-pull-xp44s, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Killing, type: Normal, lastTimestamp: "2027-01-01T10:52:54Z", message: "Stopping container main", involvedObject: {kind: Pod, name: slow-pull-xp44s, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:47:54Z", message: "Created pod: slow-pull-xp44s", involvedObject: {kind: Job, name: slow-pull, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:52:54Z", message: "Deleted pod: slow-pull-xp44s", involvedObject: {kind: Job, name: slow-pull, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:52:55Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: slow-pull, namespace: default}}
