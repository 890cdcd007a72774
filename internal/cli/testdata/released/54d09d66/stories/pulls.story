defaults v11
do 50% cannotStart ErrImagePull "a: no match for platform in manifest: not found" else cannotStart ErrImagePull "a: not found"
apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: sync}
spec:
  schedule: '@hourly'
  jobTemplate: {spec: {activeDeadlineSeconds: 5, template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}
----
cronjob.batch/sync created

run 630m
----
10h30m0s: now

result
----
CronJob sync created 10 Jobs.
10 Jobs failed after 5.9s: DeadlineExceeded. For example, sync-29453820:
  The Job reached its activeDeadlineSeconds of 5. The whole time was spent waiting for an image.
  At the deadline pod sync-29453820-wg28v was waiting for image app, which could not be pulled (ImagePullBackOff: not found).
  The Job controller deleted the unfinished pod with its logs.
