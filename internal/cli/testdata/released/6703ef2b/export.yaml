kind: List
items:
- kind: Job
  metadata: {creationTimestamp: "2026-12-27T14:15:08Z", name: crowded, namespace: more, uid: "294a95e2"}
  spec: {activeDeadlineSeconds: 300, backoffLimit: 6, completionMode: NonIndexed, completions: 6, parallelism: 6, podReplacementPolicy: TerminatingOrFailed, suspend: false, template: {spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}}}
  status: {active: 6, startTime: "2026-12-27T14:15:09Z", terminating: 0}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: crowded-5rbvc, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: "757cb496"}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], nodeName: node-a, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:15:13Z"}}}], phase: Running, startTime: "2026-12-27T14:15:09Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: crowded-8kpgx, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: "4172bcac"}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:10Z", message: "0/2 nodes are available: 2 Insufficient cpu.", reason: Unschedulable, status: "False", type: PodScheduled}], phase: Pending}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: crowded-bd6kb, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: eb0f07a0}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:10Z", message: "0/2 nodes are available: 2 Insufficient cpu.", reason: Unschedulable, status: "False", type: PodScheduled}], phase: Pending}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: crowded-j67gt, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: "2d1f2a2b"}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", message: "0/2 nodes are available: 2 Insufficient cpu.", reason: Unschedulable, status: "False", type: PodScheduled}], phase: Pending}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: crowded-mwvp8, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: f7bc8d05}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", message: "0/2 nodes are available: 2 Insufficient cpu.", reason: Unschedulable, status: "False", type: PodScheduled}], phase: Pending}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: crowded-pnnkf, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: crowded, uid: "294a95e2"}], uid: f46e15f1}
  spec: {containers: [{command: [sh, "-c", "sleep 120"], image: "busybox:1.35", name: main}], nodeName: node-b, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:15:13Z"}}}], phase: Running, startTime: "2026-12-27T14:15:09Z"}
