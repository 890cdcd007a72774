# A CronJob stalls if an unrelated Job has the name of its next Job.
#
# The controller derives a Job's name from the scheduled time. If a Job with that
# name exists and does not belong to the CronJob, the controller leaves it alone,
# and does not queue the CronJob's next sync (syncCronJob). The CronJob then
# misses its runs until it is changed or the informers resync. At startup,
# kube-controller-manager picks a random resync period between 12 and 24 hours.
#
# Here the name for the 01:00 run is taken, so the CronJob has created no Job
# after three hours.

do succeed after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report-29453820}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "0 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: busybox:1.36}]
----
job.batch/report-29453820 created
cronjob.batch/report created

run 3h
----
3h0m0s: now

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
report-29453820   Complete   1/1           6s         3h

why cronjob/report
----
0s: spec.schedule: waiting for the next scheduled time
1h0m0.1s: spec.schedule: the scheduled time 2026-01-01T01:00:00Z has arrived: creating Job report-29453820
1h0m0.1s: Job name: Job report-29453820 exists, but does not belong to the CronJob: the controller creates no Job, and waits for a change or the next resync

# In this simulation, the informers resync after about 19 hours, and the CronJob
# then runs hourly. The list shows the unrelated Job and the CronJob's last three
# Jobs.
run 21h
----
24h0m0s: now

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
report-29453820   Complete   1/1           6s         24h
report-29455020   Complete   1/1           6s         3h
report-29455080   Complete   1/1           6s         120m
report-29455140   Complete   1/1           6s         60m
