kind: List
items:
- kind: Job
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", name: stopper, namespace: more, uid: "4abb3e7e"}
  spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed, suspend: false, template: {spec: {containers: [{command: [sh, "-c", "sleep 100; kill $(cat /v/pid)"], image: "busybox:1.35", name: main}, {command: [sh, "-c", "echo $$$$ > /v/pid; trap 'exit 0' TERM; while true; do sleep 2; done"], image: "busybox:1.35", name: helper}], restartPolicy: Never, shareProcessNamespace: true, terminationGracePeriodSeconds: 30}}}
  status: {active: 1, startTime: "2026-12-27T14:15:09Z", terminating: 0}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:15:09Z", finalizers: [batch.kubernetes.io/job-tracking], name: stopper-24mmj, namespace: more, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: stopper, uid: "4abb3e7e"}], uid: ad6c6fde}
  spec: {containers: [{command: [sh, "-c", "sleep 100; kill $(cat /v/pid)"], image: "busybox:1.35", name: main}, {command: [sh, "-c", "echo $$$$ > /v/pid; trap 'exit 0' TERM; while true; do sleep 2; done"], image: "busybox:1.35", name: helper}], nodeName: node-a, restartPolicy: Never, shareProcessNamespace: true, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:15:09Z", status: "True", type: PodScheduled}], containerStatuses: [{name: helper, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:15:14Z"}}}, {name: main, restartCount: 0, started: true, state: {running: {startedAt: "2026-12-27T14:15:13Z"}}}], phase: Running, startTime: "2026-12-27T14:15:09Z"}
