kind: List
items:
- kind: Job
  metadata: {creationTimestamp: "2026-12-27T14:15:08Z", name: crowded, namespace: more, uid: "294a95e2"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, completionMode: NonIndexed, completions: 6, parallelism: 6, podReplacementPolicy: TerminatingOrFailed, suspend: false, template: {spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}}}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:20:09Z", message: "Job was active longer than specified deadline", reason: DeadlineExceeded, status: "True", type: FailureTarget}, {lastTransitionTime: "2026-12-27T14:20:41Z", message: "Job was active longer than specified deadline", reason: DeadlineExceeded, status: "True", type: Failed}], failed: 2, startTime: "2026-12-27T14:15:09Z", succeeded: 4, terminating: 0}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", name: crowded-5rbvc, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: "757cb496"}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], nodeName: node-a, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: false, state: {terminated: {exitCode: 0, finishedAt: "2026-12-27T14:17:13Z", reason: Completed, startedAt: "2026-12-27T14:15:13Z"}}}], phase: Succeeded, startTime: "2026-12-27T14:15:09Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", name: crowded-j67gt, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: "2d1f2a2b"}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], nodeName: node-a, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:17:15Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: false, state: {terminated: {exitCode: 0, finishedAt: "2026-12-27T14:19:18Z", reason: Completed, startedAt: "2026-12-27T14:17:18Z"}}}], phase: Succeeded, startTime: "2026-12-27T14:17:15Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", name: crowded-mwvp8, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: f7bc8d05}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], nodeName: node-b, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:17:16Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: false, state: {terminated: {exitCode: 0, finishedAt: "2026-12-27T14:19:18Z", reason: Completed, startedAt: "2026-12-27T14:17:18Z"}}}], phase: Succeeded, startTime: "2026-12-27T14:17:16Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", name: crowded-pnnkf, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: f46e15f1}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], nodeName: node-b, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: false, state: {terminated: {exitCode: 0, finishedAt: "2026-12-27T14:17:13Z", reason: Completed, startedAt: "2026-12-27T14:15:13Z"}}}], phase: Succeeded, startTime: "2026-12-27T14:15:09Z"}
- {eventTime: "2026-12-27T14:15:09.736069Z", involvedObject: {kind: Pod, name: crowded-5rbvc, namespace: more}, kind: Event, message: "Successfully assigned more/crowded-5rbvc to node-a", reason: Scheduled}
- {eventTime: "2026-12-27T14:15:10.181540Z", involvedObject: {kind: Pod, name: crowded-8kpgx, namespace: more}, kind: Event, message: "0/2 nodes are available: 2 Insufficient cpu.", reason: FailedScheduling}
- {eventTime: "2026-12-27T14:19:21.712862Z", involvedObject: {kind: Pod, name: crowded-8kpgx, namespace: more}, kind: Event, message: "Successfully assigned more/crowded-8kpgx to node-a", reason: Scheduled}
- {count: 1, firstTimestamp: "2026-12-27T14:20:09Z", involvedObject: {fieldPath: "spec.containers{main}", kind: Pod, name: crowded-8kpgx, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:20:09Z", message: "Stopping container main", reason: Killing}
- {eventTime: "2026-12-27T14:15:10.375239Z", involvedObject: {kind: Pod, name: crowded-bd6kb, namespace: more}, kind: Event, message: "0/2 nodes are available: 2 Insufficient cpu.", reason: FailedScheduling}
- {eventTime: "2026-12-27T14:19:21.911021Z", involvedObject: {kind: Pod, name: crowded-bd6kb, namespace: more}, kind: Event, message: "Successfully assigned more/crowded-bd6kb to node-b", reason: Scheduled}
- {count: 1, firstTimestamp: "2026-12-27T14:20:09Z", involvedObject: {fieldPath: "spec.containers{main}", kind: Pod, name: crowded-bd6kb, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:20:09Z", message: "Stopping container main", reason: Killing}
- {eventTime: "2026-12-27T14:15:09.527075Z", involvedObject: {kind: Pod, name: crowded-j67gt, namespace: more}, kind: Event, message: "0/2 nodes are available: 2 Insufficient cpu.", reason: FailedScheduling}
- {eventTime: "2026-12-27T14:17:15.728916Z", involvedObject: {kind: Pod, name: crowded-j67gt, namespace: more}, kind: Event, message: "Successfully assigned more/crowded-j67gt to node-a", reason: Scheduled}
- {eventTime: "2026-12-27T14:15:09.945242Z", involvedObject: {kind: Pod, name: crowded-mwvp8, namespace: more}, kind: Event, message: "0/2 nodes are available: 2 Insufficient cpu.", reason: FailedScheduling}
- {eventTime: "2026-12-27T14:17:16.424452Z", involvedObject: {kind: Pod, name: crowded-mwvp8, namespace: more}, kind: Event, message: "Successfully assigned more/crowded-mwvp8 to node-b", reason: Scheduled}
- {eventTime: "2026-12-27T14:15:09.460840Z", involvedObject: {kind: Pod, name: crowded-pnnkf, namespace: more}, kind: Event, message: "Successfully assigned more/crowded-pnnkf to node-b", reason: Scheduled}
- {count: 1, firstTimestamp: "2026-12-27T14:15:09Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:15:09Z", message: "Created pod: crowded-pnnkf", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:15:09Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:15:09Z", message: "Created pod: crowded-5rbvc", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:15:09Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:15:09Z", message: "Created pod: crowded-j67gt", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:15:09Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:15:09Z", message: "Created pod: crowded-mwvp8", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:15:10Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:15:10Z", message: "Created pod: crowded-bd6kb", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:15:10Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:15:10Z", message: "Created pod: crowded-8kpgx", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:20:09Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:20:09Z", message: "Deleted pod: crowded-8kpgx", reason: SuccessfulDelete}
- {count: 1, firstTimestamp: "2026-12-27T14:20:09Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:20:09Z", message: "Deleted pod: crowded-bd6kb", reason: SuccessfulDelete}
- {count: 1, firstTimestamp: "2026-12-27T14:20:41Z", involvedObject: {kind: Job, name: crowded, namespace: more}, kind: Event, lastTimestamp: "2026-12-27T14:20:41Z", message: "Job was active longer than specified deadline", reason: DeadlineExceeded}
