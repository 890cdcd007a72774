kind: List
items:
- kind: Job
  metadata: {creationTimestamp: "2026-12-27T14:12:59Z", name: twice, namespace: claims, uid: "7643723a"}
  spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed, suspend: false, template: {spec: {containers: [{command: [sh, "-c", "sleep 90"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 120}}}
  status: {active: 1, failed: 1, startTime: "2026-12-27T14:12:59Z", terminating: 1}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:12:59Z", deletionGracePeriodSeconds: 120, deletionTimestamp: "2026-12-27T14:15:40Z", name: twice-br4vf, namespace: claims, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: twice, uid: "7643723a"}], uid: c5e26202}
  spec: {containers: [{command: [sh, "-c", "sleep 90"], image: "busybox:1.35", name: main}], nodeName: node-a, restartPolicy: Never, terminationGracePeriodSeconds: 120}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:13:39Z", message: "Eviction API: evicting", reason: EvictionByEvictionAPI, status: "True", type: DisruptionTarget}, {lastTransitionTime: "2026-12-27T14:12:59Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:13:07Z"}}}], phase: Running, startTime: "2026-12-27T14:13:00Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:13:50Z", finalizers: [batch.kubernetes.io/job-tracking], name: twice-mkt5x, namespace: claims, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: twice, uid: "7643723a"}], uid: "4cf2d1a6"}
  spec: {containers: [{command: [sh, "-c", "sleep 90"], image: "busybox:1.35", name: main}], nodeName: node-b, restartPolicy: Never, terminationGracePeriodSeconds: 120}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:13:50Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:13:54Z"}}}], phase: Running, startTime: "2026-12-27T14:13:50Z"}
