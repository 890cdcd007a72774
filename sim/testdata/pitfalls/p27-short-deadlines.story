# A startingDeadlineSeconds of 1 works, but 0 prevents every run.
#
# The documentation warns that a CronJob may not be scheduled if its deadline is
# under 10 seconds (kubernetes/website#23622). That applied to the original
# controller, which polled every 10 seconds. Since Kubernetes 1.21, the controller
# syncs 100ms after each scheduled time. That sync meets a deadline of 1 second,
# but always misses a deadline of 0.

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: one}
spec:
  schedule: "*/10 * * * *"
  startingDeadlineSeconds: 1
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/one created

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: zero}
spec:
  schedule: "*/10 * * * *"
  startingDeadlineSeconds: 0
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/zero created

run 25m events
----
10m0s: SuccessfulCreate cronjob/one: Created job one-29453770
10m0s: SuccessfulCreate job/one-29453770: Created pod: one-29453770-r6jdd
10m0s: Scheduled pod/one-29453770-r6jdd: Successfully assigned default/one-29453770-r6jdd to node-1
10m0s: Pulling pod/one-29453770-r6jdd: Pulling image "busybox:1.36"
10m0s: Pulled pod/one-29453770-r6jdd: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
10m0s: Created pod/one-29453770-r6jdd: Container created
10m0s: Started pod/one-29453770-r6jdd: Container started
10m6s: Completed job/one-29453770: Job completed
10m6s: SawCompletedJob cronjob/one: Saw completed job: one-29453770, condition: Complete
20m0s: SuccessfulCreate cronjob/one: Created job one-29453780
20m0s: SuccessfulCreate job/one-29453780: Created pod: one-29453780-v2mxh
20m0s: Scheduled pod/one-29453780-v2mxh: Successfully assigned default/one-29453780-v2mxh to node-1
20m0s: Pulled pod/one-29453780-v2mxh: Container image "busybox:1.36" already present on machine and can be accessed by the pod
20m0s: Created pod/one-29453780-v2mxh: Container created
20m0s: Started pod/one-29453780-v2mxh: Container started
20m6s: Completed job/one-29453780: Job completed
20m6s: SawCompletedJob cronjob/one: Saw completed job: one-29453780, condition: Complete
25m0s: now

kubectl get cronjobs
----
NAME   SCHEDULE       TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
one    */10 * * * *   <none>     False     0        5m              25m
zero   */10 * * * *   <none>     False     0        <none>          25m

why cronjob/zero
----
0s: spec.schedule: waiting for the next scheduled time
10m0.1s: spec.startingDeadlineSeconds: the scheduled time 2026-01-01T00:10:00Z was more than 0 seconds ago: that run is missed
10m0.1s: spec.schedule: waiting for the next scheduled time
20m0.1s: spec.startingDeadlineSeconds: the scheduled time 2026-01-01T00:20:00Z was more than 0 seconds ago: that run is missed
20m0.1s: spec.schedule: waiting for the next scheduled time
