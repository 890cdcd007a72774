# A CronJob whose next Job has a name that is taken waits for the resync.
#
# The name of a slot's Job follows from the slot. Where another Job has it, the
# controller leaves that alone, and does not plan its next look (syncCronJob: a Job that
# exists already). Nothing happens at the slots that follow, until the informers resync:
# each start of kube-controller-manager draws how often, between 12 and 24 hours.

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
