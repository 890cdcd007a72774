# A controller that is stopped stays so, also if it had crashed.
#
# The CronJob controller crashes before it creates its first Job, at 1m, and would be back ten
# minutes later. Meanwhile it is stopped, so nothing takes its place until it is started at 30m30s.

do succeed after 5s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
faults:
- {component: cronjob-controller, verb: create, kind: Job, last: 1, failure: crash, down: 10m}
steps:
- {at: 5m, stopController: cronjob-controller}
- {at: 30m30s, startController: cronjob-controller}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "* * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: busybox:1.36}]
----
cronjob.batch/report created

run 30m50s
----
30m50s: now

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
report-29453790   Complete   1/1           6s         20s
