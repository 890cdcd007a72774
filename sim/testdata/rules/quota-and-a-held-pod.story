# A deleted, unscheduled pod frees its quota even if a finalizer keeps the pod.
#
# A pod that has no node is deleted without a grace period. The quota controller
# sees the deletion, finds that the pod no longer counts (QuotaV1Pod in quota/v1),
# and recalculates the usage immediately.

cluster nodes=small:1
quota team pods=2

do succeed after 1h

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  parallelism: 2
  completions: 2
  template:
    metadata:
      finalizers: [example.com/archive]
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

# The Job's two pods use up the quota. One pod is running, and the other is
# Pending because the node is full.

run 10s
----
10s: now

pods wide
----
report-2mzrw: created at 0s on small, Running
report-k2g4g: created at 0s on , Pending

# Scaling down deletes the Pending pod, but the finalizer example.com/archive
# keeps it in the API.
kubectl patch job report -p '{"spec":{"parallelism":1}}'
----
job.batch/report patched

run 5s
----
15s: now

# When the Job is scaled up again, the quota of two pods allows a third pod
# object.
kubectl patch job report -p '{"spec":{"parallelism":2}}'
----
job.batch/report patched

run 5s events
----
15s: SuccessfulCreate job/report: Created pod: report-jfkq7
15s: FailedScheduling pod/report-jfkq7: 0/1 nodes are available: 1 Too many pods. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.
20s: now

pods wide
----
report-2mzrw: created at 0s on small, Running
report-k2g4g: created at 0s on , Failed
report-jfkq7: created at 15s on , Pending
