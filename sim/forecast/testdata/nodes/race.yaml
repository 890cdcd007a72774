kind: List
items:
- kind: CronJob
  metadata: {creationTimestamp: "2026-12-27T14:10:48Z", name: vanish, namespace: default, uid: cd7e3980}
  spec: {concurrencyPolicy: Allow, failedJobsHistoryLimit: 1, jobTemplate: {spec: {backoffLimit: 0, template: {spec: {containers: [{command: [sh, "-c", "sleep 10; dumptool shop"], image: "busybox:1.35", name: main}], restartPolicy: Never, terminationGracePeriodSeconds: 30}}, ttlSecondsAfterFinished: 20}}, schedule: "*/2 * * * *", successfulJobsHistoryLimit: 3, suspend: false}
  status: {active: [{apiVersion: batch/v1, kind: Job, name: vanish-29973022, namespace: default, uid: "06f574b2"}], lastScheduleTime: "2026-12-27T14:22:00Z"}
- kind: Pod
  metadata: {creationTimestamp: "2026-12-27T14:22:00Z", finalizers: [batch.kubernetes.io/job-tracking], name: vanish-29973022-csmcf, namespace: default, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: vanish-29973022, uid: "06f574b2"}], uid: "00a3734b"}
  spec: {containers: [{command: [sh, "-c", "sleep 10; dumptool shop"], image: "busybox:1.35", name: main}], nodeName: node-a, restartPolicy: Never, terminationGracePeriodSeconds: 30}
  status: {conditions: [{lastTransitionTime: "2026-12-27T14:22:00Z", status: "True", type: PodScheduled}], containerStatuses: [{name: main, restartCount: 0, started: false, state: {waiting: {reason: ContainerCreating}}}], phase: Pending, startTime: "2026-12-27T14:22:00Z"}
- {eventTime: "2026-12-27T14:22:00.616084Z", involvedObject: {kind: Pod, name: vanish-29973022-csmcf, namespace: default}, kind: Event, message: "Successfully assigned default/vanish-29973022-csmcf to node-a", reason: Scheduled}
- {count: 1, firstTimestamp: "2026-12-27T14:22:00Z", involvedObject: {kind: Job, name: vanish-29973022, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:22:00Z", message: "Created pod: vanish-29973022-csmcf", reason: SuccessfulCreate}
- {count: 1, firstTimestamp: "2026-12-27T14:22:00Z", involvedObject: {kind: CronJob, name: vanish, namespace: default}, kind: Event, lastTimestamp: "2026-12-27T14:22:00Z", message: "Created job vanish-29973022", reason: SuccessfulCreate}
