# A Job can exceed its deadline even though its pod succeeded in time.
#
# The pod succeeds at 9.5s. The controller batches pod changes for one second, so
# it would sync at 10.5s, but the deadline triggers a sync at 10s. That sync sees
# both the succeeded pod and the expired deadline. The controller checks the
# deadline before it checks for success (syncJob), so the Job fails with 1/1
# completions.

do succeed after 9500ms

apply
apiVersion: batch/v1
kind: Job
metadata: {name: late}
spec:
  activeDeadlineSeconds: 10
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/late created

run
----
10s: now

why job/late
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
10s: spec.activeDeadlineSeconds: the Job has been active for 10s, and 10s is the limit, so the Job fails
10s: tracking finalizers: pod late-5gv4s counts as succeeded: the totals are 1 succeeded and 0 failed

show job/late status.succeeded status.failed
----
status.succeeded: 1
status.failed: none

kubectl get jobs,pods
----
----
NAME             STATUS   COMPLETIONS   DURATION   AGE
job.batch/late   Failed   1/1           10s        10s

NAME             READY   STATUS      RESTARTS   AGE
pod/late-5gv4s   0/1     Completed   0          10s
----
----

kubectl events --for job/late
----
LAST SEEN   TYPE      REASON             OBJECT     MESSAGE
10s         Normal    SuccessfulCreate   Job/late   Created pod: late-5gv4s
0s          Warning   DeadlineExceeded   Job/late   Job was active longer than specified deadline
