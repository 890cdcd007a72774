defaults v11
do afterInit succeed after 10m
apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: sidecar}
spec:
  schedule: '@hourly'
  jobTemplate: {spec: {backoffLimit: 2, template: {spec: {restartPolicy: OnFailure, initContainers: [{name: proxy, image: proxy, restartPolicy: Always, command: [sh, -c, "sleep 10; exit 1"]}], containers: [{name: main, image: app}]}}}}
----
cronjob.batch/sidecar created

run 630m
----
10h30m0s: now

result
----
CronJob sidecar created 10 Jobs.
10 Jobs failed after 41s: BackoffLimitExceeded. For example, sidecar-29453820:
  Sidecar proxy exited with code 1 and was restarted 2 times, which is the backoffLimit.
  The kubelet waited 0s and 10s before the restarts (CrashLoopBackOff).
  The pod was deleted with its logs while it was still running. With restartPolicy: Never the failed pods would stay.
  The Job waited for pod sidecar-29453820-m672c to stop: container proxy exited with code 1 during the grace period of 30s, after 9s.
