# A pod that is gone but for a finalizer frees its place in a quota at once.
#
# It was deleted without a grace period, since it had not reached a node, and nothing is
# left of it but its name. The quota controller hears of the deletion, finds that the
# pod no longer counts (quota/v1: QuotaV1Pod), and works its usage out anew.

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

# One pod runs, and the node has no room for the other.

run 10s
----
10s: now

pods wide
----
report-2mzrw: created at 0s on small, Running
report-k2g4g: created at 0s on , Pending

kubectl patch job report -p '{"spec":{"parallelism":1}}'
----
job.batch/report patched

run 5s
----
15s: now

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
