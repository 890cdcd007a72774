apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Pod
  metadata:
    name: j-abcde
    namespace: default
    uid: p1
    creationTimestamp: "2026-03-02T10:00:00Z"
    labels: {batch.kubernetes.io/controller-uid: u1}
    ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: u1, controller: true}]
    finalizers: []
  spec: {nodeName: a, restartPolicy: Never, containers: [{name: main, image: "app:1"}]}
  status:
    startTime: "2026-03-02T10:00:00Z"
    phase: Failed
    containerStatuses: [{name: main, image: "app:1", restartCount: 0, ready: false, state: {terminated: {exitCode: 137, reason: OOMKilled, startedAt: "2026-03-02T10:00:01Z", finishedAt: "2026-03-02T10:02:00Z"}}}]
