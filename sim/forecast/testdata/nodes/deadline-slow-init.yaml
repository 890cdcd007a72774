kind: List
items:
- kind: Job
  metadata: {name: slow-init, namespace: default, creationTimestamp: "2027-01-01T10:47:58Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: Never, initContainers: [{name: wait-for-db, image: "busybox:1.35"}], containers: [{name: main, image: "busybox:1.35"}]}}}
  status: {startTime: "2027-01-01T10:47:58Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:58Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:52:59Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:47:58.184271Z", message: "Successfully assigned default/slow-init-f8tjk to node-b", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:47:58Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.initContainers{wait-for-db}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:47:59Z", message: "Created container: wait-for-db", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.initContainers{wait-for-db}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:47:59Z", message: "Started container wait-for-db", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.initContainers{wait-for-db}"}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:52:00Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:52:00Z", message: "Created container: main", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:52:00Z", message: "Started container main", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Killing, type: Normal, lastTimestamp: "2027-01-01T10:52:58Z", message: "Stopping container main", involvedObject: {kind: Pod, name: slow-init-f8tjk, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:47:58Z", message: "Created pod: slow-init-f8tjk", involvedObject: {kind: Job, name: slow-init, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:52:58Z", message: "Deleted pod: slow-init-f8tjk", involvedObject: {kind: Job, name: slow-init, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:52:59Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: slow-init, namespace: default}}
