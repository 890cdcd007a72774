# A podFailurePolicy can match a pod condition that another controller sets.
#
# Suppose that a pod hangs because of a broken disk, and a custom controller gives
# it the condition example.com/DiskBroken. The condition alone has no effect,
# because the policy applies only to failed pods. When the pod is deleted and
# fails, the FailJob rule matches. The Job fails with a message that names the
# condition.

do hang

apply
apiVersion: batch/v1
kind: Job
metadata: {name: disks}
spec:
  podFailurePolicy:
    rules:
    - action: FailJob
      onPodConditions: [{type: example.com/DiskBroken}]
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 5
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/disks created

run 10s
----
10s: now

# "condition" stands in for that controller. "pod/1" means the first pod.

condition pod/1 example.com/DiskBroken

run 10s
----
20s: now

kubectl get job disks
----
NAME    STATUS    COMPLETIONS   DURATION   AGE
disks   Running   0/1           20s        20s

kubectl delete pod -l job-name=disks
----
pod "disks-ks7lc" deleted from default namespace

until done events
----
20s: Killing pod/disks-ks7lc: Stopping container main
21s: PodFailurePolicy job/disks: Pod default/disks-ks7lc has condition example.com/DiskBroken matching FailJob rule at index 0
21s: now

status job/disks
----
conditions:
- lastProbeTime: "2026-01-01T00:00:21Z"
  lastTransitionTime: "2026-01-01T00:00:21Z"
  message: Pod default/disks-ks7lc has condition example.com/DiskBroken matching FailJob
    rule at index 0
  reason: PodFailurePolicy
  status: "True"
  type: FailureTarget
- lastProbeTime: "2026-01-01T00:00:21Z"
  lastTransitionTime: "2026-01-01T00:00:21Z"
  message: Pod default/disks-ks7lc has condition example.com/DiskBroken matching FailJob
    rule at index 0
  reason: PodFailurePolicy
  status: "True"
  type: Failed
failed: 1
ready: 0
startTime: "2026-01-01T00:00:00Z"
terminating: 0
uncountedTerminatedPods: {}
