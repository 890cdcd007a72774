defaults v11
do fail after 20s, 50% fail else fail after 20s
apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: notify}
spec:
  schedule: '@hourly'
  jobTemplate: {spec: {backoffLimit: 1, template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: app}]}}}}
----
cronjob.batch/notify created

run 630m
----
10h30m0s: now

result
----
CronJob notify created 10 Jobs.
10 Jobs failed after 22s: BackoffLimitExceeded. For example, notify-29453820:
  Container main exited with code 1 and was restarted once, which is the backoffLimit.
  The pod was deleted with its logs. With restartPolicy: Never the failed pods would stay.
