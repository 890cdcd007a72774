# A pod that is stuck on a lost node eventually stops counting toward a quota.
#
# A pod normally counts toward spec.hard.pods until it finishes. A lost node never
# reports that, so a full quota could block the pod's replacement forever. A
# terminating pod therefore stops counting one grace period after its
# deletionTimestamp, which is two grace periods after the deletion request
# (QuotaV1Pod in quota/v1).
#
# The quota controller does not notice this immediately. It recalculates the usage
# when another pod finishes or is deleted, and at its full resync every five
# minutes.

cluster nodes=east:1,west:10

do succeed after 1h

quota team pods=1

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run 10s
----
10s: now

node lose east

# The node is tainted at 1m, and the pod is marked for deletion 300s later, at 6m.
# The grace period is 30s, so the deletionTimestamp is 6m30s. The pod stops
# counting at 7m, and the next quota resync is at 10m. By then, the Job controller
# is retrying once a minute. It creates the replacement at 10m4s.

run 9m49s
----
9m59s: now

why job/report
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6m1s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6m1s: API server: 1 of 1 creation failed: the controller will retry, and does not count this as a pod failure
6m1s: tracking finalizers: pod report-2mzrw counts as failed: the totals are 0 succeeded and 1 failed
6m2s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6m2s: API server: 1 of 1 creation failed: the controller will retry, and does not count this as a pod failure

run 1m10s events
----
10m4s: SuccessfulCreate job/report: Created pod: report-k2g4g
10m4s: Scheduled pod/report-k2g4g: Successfully assigned default/report-k2g4g to west
10m4s: Pulling pod/report-k2g4g: Pulling image "busybox:1.36"
10m4s: Pulled pod/report-k2g4g: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
10m4s: Created pod/report-k2g4g: Container created
10m4s: Started pod/report-k2g4g: Container started
11m9s: now

pods wide
----
report-2mzrw: created at 0s on east, Terminating
report-k2g4g: created at 10m4s on west, Running
