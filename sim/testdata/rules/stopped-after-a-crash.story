# jobsim's stopController step keeps a crashed controller from restarting.
#
# An injected fault crashes the CronJob controller at 1m, just before it creates
# its first Job. The controller would restart ten minutes later, but a step in the
# Cluster document stops it at 5m. It stays down until another step starts it at
# 30m30s, and only then creates a Job.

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
