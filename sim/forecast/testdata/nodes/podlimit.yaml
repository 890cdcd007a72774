kind: List
items:
- kind: Job
  metadata: {creationTimestamp: "2026-12-27T14:09:57Z", name: podlimit, namespace: default, uid: "77f7c96d"}
  spec: {backoffLimit: 2, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed, suspend: false, template: {spec: {activeDeadlineSeconds: 70, containers: [{command: [sh, "-c", "for i in $(seq 1 30); do echo $i; sleep 10; done"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}}}
  status: {active: 1, failed: 1, startTime: "2026-12-27T14:09:57Z", terminating: 0}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:09:57Z", name: podlimit-kgq9d, namespace: default, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: podlimit, uid: "77f7c96d"}], uid: "30ef5f88"}
  spec: {activeDeadlineSeconds: 70, containers: [{command: [sh, "-c", "for i in $(seq 1 30); do echo $i; sleep 10; done"], image: "busybox:1.35", name: main}], nodeName: node-b, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:09:57Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: false, state: {terminated: {exitCode: 137, finishedAt: "2026-12-27T14:11:37Z", reason: Error, startedAt: "2026-12-27T14:09:58Z"}}}], message: "Pod was active on the node longer than the specified deadline", phase: Failed, reason: DeadlineExceeded, startTime: "2026-12-27T14:09:57Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:11:47Z", finalizers: [batch.kubernetes.io/job-tracking], name: podlimit-qhr7s, namespace: default, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: podlimit, uid: "77f7c96d"}], uid: bd02401a}
  spec: {activeDeadlineSeconds: 70, containers: [{command: [sh, "-c", "for i in $(seq 1 30); do echo $i; sleep 10; done"], image: "busybox:1.35", name: main}], nodeName: node-a, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:11:47Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:11:48Z"}}}], phase: Running, startTime: "2026-12-27T14:11:47Z"}
- {eventTime: "2026-12-27T14:09:57.317528Z", involvedObject: {kind: Pod, name: podlimit-kgq9d, namespace: default}, kind: Event, message: "Successfully assigned default/podlimit-kgq9d to node-b", reason: Scheduled}
- {count: 4, firstTimestamp: "2026-12-27T14:11:07Z", involvedObject: {kind: Pod, name: podlimit-kgq9d, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:11:38Z", message: "Pod was active on the node longer than the specified deadline", reason: DeadlineExceeded}
- {count: 1, firstTimestamp: "2026-12-27T14:11:07Z", involvedObject: {fieldPath: "spec.containers{main}", kind: Pod, name: podlimit-kgq9d, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:11:07Z", message: "Stopping container main", reason: Killing}
- {eventTime: "2026-12-27T14:11:47.154187Z", involvedObject: {kind: Pod, name: podlimit-qhr7s, namespace: default}, kind: Event, message: "Successfully assigned default/podlimit-qhr7s to node-a", reason: Scheduled}
- {count: 1, firstTimestamp: "2026-12-27T14:09:57Z", involvedObject: {kind: Job, name: podlimit, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:09:57Z", message: "Created pod: podlimit-kgq9d", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:11:47Z", involvedObject: {kind: Job, name: podlimit, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:11:47Z", message: "Created pod: podlimit-qhr7s", reason: SuccessfulCreate}
