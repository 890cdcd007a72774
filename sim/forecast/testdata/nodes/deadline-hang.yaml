kind: List
items:
- kind: Job
  metadata: {name: hang, namespace: default, creationTimestamp: "2027-01-01T10:48:01Z"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, template: {spec: {restartPolicy: Never, initContainers: [{name: setup, image: "busybox:1.35"}], containers: [{name: main, image: "busybox:1.35"}]}}}
  status: {startTime: "2027-01-01T10:48:01Z", failed: 1, conditions: [{type: FailureTarget, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:53:01Z"}, {type: Failed, status: "True", reason: DeadlineExceeded, lastTransitionTime: "2027-01-01T10:53:32Z"}]}
- {kind: Event, reason: Scheduled, type: Normal, eventTime: "2027-01-01T10:48:01.918501Z", message: "Successfully assigned default/hang-plmzj to node-b", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:48:02Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.initContainers{setup}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:48:02Z", message: "Created container: setup", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.initContainers{setup}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:48:02Z", message: "Started container setup", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.initContainers{setup}"}}
- {kind: Event, reason: Pulled, type: Normal, lastTimestamp: "2027-01-01T10:48:06Z", message: "Container image \"busybox:1.35\" already present on machine", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Created, type: Normal, lastTimestamp: "2027-01-01T10:48:07Z", message: "Created container: main", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Started, type: Normal, lastTimestamp: "2027-01-01T10:48:07Z", message: "Started container main", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: Killing, type: Normal, lastTimestamp: "2027-01-01T10:53:01Z", message: "Stopping container main", involvedObject: {kind: Pod, name: hang-plmzj, namespace: default, fieldPath: "spec.containers{main}"}}
- {kind: Event, reason: SuccessfulCreate, type: Normal, lastTimestamp: "2027-01-01T10:48:01Z", message: "Created pod: hang-plmzj", involvedObject: {kind: Job, name: hang, namespace: default}}
- {kind: Event, reason: SuccessfulDelete, type: Normal, lastTimestamp: "2027-01-01T10:53:01Z", message: "Deleted pod: hang-plmzj", involvedObject: {kind: Job, name: hang, namespace: default}}
- {kind: Event, reason: DeadlineExceeded, type: Warning, lastTimestamp: "2027-01-01T10:53:32Z", message: "Job was active longer than specified deadline", involvedObject: {kind: Job, name: hang, namespace: default}}
