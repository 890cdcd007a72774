defaults v11
do 50% succeed after 59s else succeed after 2m
apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: sync-delay}
spec:
  schedule: '@hourly'
  jobTemplate: {spec: {activeDeadlineSeconds: 60, template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}
----
cronjob.batch/sync-delay created

run 630m
----
10h30m0s: now

result
----
CronJob sync-delay created 10 Jobs: 10 failed.
7 Jobs failed after 59.9s: DeadlineExceeded. For example, sync-delay-29453820:
  The Job reached its activeDeadlineSeconds of 60. The time was spent running containers (59s) and without a pod (900ms).
  Its pods succeeded, but the Job controller saw that only after the deadline.
3 Jobs failed after 1m0.9s: DeadlineExceeded. For example, sync-delay-29453880:
  The Job reached its activeDeadlineSeconds of 60. The whole time was spent running containers.
  At the deadline pod sync-delay-29453880-vc92g was still running container main.
  The Job controller deleted the unfinished pod with its logs.
