# A quota forgives a pod that is stuck on a lost node.
#
# A pod counts for spec.hard.pods until it has ended. On a node that is lost nobody
# reports that, and a Job could never replace its pod where the quota is full. So
# such a pod no longer counts once its grace period has passed twice: first until
# its deletionTimestamp, and then again (quota/v1: QuotaV1Pod). Nothing happens at that
# moment: the quota controller finds out when another pod leaves, or at the latest
# when it works everything out anew, every 5 minutes.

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

# The pod is marked for deletion at 6m0s, and should be gone at 6m30s. It counts until
# 7m0s, and the next look at all quotas is at 10m0s. The Job controller tries once
# a minute by then.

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
