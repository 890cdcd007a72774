kind: List
items:
- kind: Job
  metadata: {name: late-secret, namespace: default, creationTimestamp: "2027-01-01T10:47:55Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: Never, containers: [{name: main, image: "busybox:1.35"}]}}}
  status: {startTime: "2027-01-01T10:47:55Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:55Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:56Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:47:55.664804Z", message: "Successfully assigned default/late-secret-mfgct to node-b", involvedObject: {kind: Pod, name: late-secret-mfgct, namespace: default}}
- {kind: Event, reason: FailedMount, type: Warning, count: 9, firstTimestamp: "2027-01-01T10:47:55Z", lastTimestamp: "2027-01-01T10:50:03Z", message: "MountVolume.SetUp failed for volume \"db\" : secret \"db\" not found", involvedObject: {kind: Pod, name: late-secret-mfgct, namespace: default}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:52:06Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: late-secret-mfgct, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:52:06Z", message: "Created container: main", involvedObject: {kind: Pod, name: late-secret-mfgct, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:52:06Z", message: "Started container main", involvedObject: {kind: Pod, name: late-secret-mfgct, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Killing, type: Normal, lastTimestamp: "2027-01-01T10:52:55Z", message: "Stopping container main", involvedObject: {kind: Pod, name: late-secret-mfgct, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:47:55Z", message: "Created pod: late-secret-mfgct", involvedObject: {kind: Job, name: late-secret, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:52:55Z", message: "Deleted pod: late-secret-mfgct", involvedObject: {kind: Job, name: late-secret, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:52:56Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: late-secret, namespace: default}}
