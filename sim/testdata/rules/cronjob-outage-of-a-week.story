# After a controller outage, each CronJob starts at most one missed run.
#
# Here the CronJob controller is down for over a week. Running Jobs continue, but
# no new Jobs are created. When the controller starts again, it syncs every
# CronJob immediately. A CronJob without startingDeadlineSeconds normally gets one
# Job, for its latest scheduled time. A CronJob with that deadline gets a Job only
# if its latest scheduled time is recent enough. A CronJob with an uneven schedule,
# such as office hours only, may get no Job.

do succeed after 5m

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: hourly}
spec:
  schedule: "0 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/hourly created

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: "0 3 * * *"
  startingDeadlineSeconds: 3600
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/nightly created

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: late}
spec:
  schedule: "30 12 * * *"
  startingDeadlineSeconds: 3600
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/late created

run 24h2m
----
24h2m0s: now

kubectl get cronjobs
----
NAME      SCHEDULE      TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
hourly    0 * * * *     <none>     False     1        2m              24h
late      30 12 * * *   <none>     False     0        11h             24h
nightly   0 3 * * *     <none>     False     0        21h             24h

controller stop cronjob

run 168h events
----
24h5m1s: Completed job/hourly-29455200: Job completed
192h2m0s: now

# It is 00:02 on the ninth day. The CronJob "hourly" still lists an active Job,
# although that Job completed a week ago.

kubectl get cronjobs
----
NAME      SCHEDULE      TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
hourly    0 * * * *     <none>     False     1        7d              8d
late      30 12 * * *   <none>     False     0        7d11h           8d
nightly   0 3 * * *     <none>     False     0        7d21h           8d

# The controller starts at 13:00. "hourly" gets a Job, and so does "late", whose
# 12:30 run is within its one-hour deadline. "nightly" gets no Job, because its
# 03:00 run is past the deadline.

run 12h58m
----
205h0m0s: now

controller start cronjob

run 5s events
----
205h0m0s: SuccessfulDelete cronjob/hourly: Deleted job hourly-29455020
205h0m0s: SawCompletedJob cronjob/hourly: Saw completed job: hourly-29455200, condition: Complete
205h0m0s: TooManyMissedTimes cronjob/hourly: too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew
205h0m0s: SuccessfulCreate cronjob/hourly: Created job hourly-29466060
205h0m0s: SuccessfulCreate cronjob/late: Created job late-29466030
205h0m0s: SuccessfulCreate job/hourly-29466060: Created pod: hourly-29466060-sdhmd
205h0m0s: SuccessfulCreate job/late-29466030: Created pod: late-29466030-gws4g
205h0m0s: Scheduled pod/hourly-29466060-sdhmd: Successfully assigned default/hourly-29466060-sdhmd to node-1
205h0m0s: Scheduled pod/late-29466030-gws4g: Successfully assigned default/late-29466030-gws4g to node-1
205h0m0s: Pulled pod/hourly-29466060-sdhmd: Container image "busybox:1.36" already present on machine and can be accessed by the pod
205h0m0s: Created pod/hourly-29466060-sdhmd: Container created
205h0m0s: Started pod/hourly-29466060-sdhmd: Container started
205h0m0s: Pulled pod/late-29466030-gws4g: Container image "busybox:1.36" already present on machine and can be accessed by the pod
205h0m0s: Created pod/late-29466030-gws4g: Container created
205h0m0s: Started pod/late-29466030-gws4g: Container started
205h0m5s: now

kubectl get cronjobs
----
NAME      SCHEDULE      TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
hourly    0 * * * *     <none>     False     1        5s              8d
late      30 12 * * *   <none>     False     1        30m             8d
nightly   0 3 * * *     <none>     False     0        8d              8d

kubectl get jobs
----
NAME               STATUS     COMPLETIONS   DURATION   AGE
hourly-29455080    Complete   1/1           5m1s       7d15h
hourly-29455140    Complete   1/1           5m1s       7d14h
hourly-29455200    Complete   1/1           5m1s       7d13h
hourly-29466060    Running    0/1           5s         5s
late-29454510      Complete   1/1           5m1s       8d
late-29466030      Running    0/1           5s         5s
nightly-29453940   Complete   1/1           5m1s       8d
