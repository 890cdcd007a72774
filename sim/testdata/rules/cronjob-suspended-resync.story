# A suspended CronJob still warns about a manually created Job.
#
# "kubectl create job --from" creates a Job that the CronJob owns, but does not
# list in status.active. While that Job runs, each sync of the CronJob records an
# UnexpectedJob event, because syncCronJob checks the Jobs before it checks
# spec.suspend. The controller syncs the CronJob whenever the Job changes, and at
# each periodic resync of the informers.

do succeed after 26h

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "0 * * * *"
  suspend: true
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: busybox:1.36}]
----
cronjob.batch/report created

kubectl create job by-hand --from=cronjob/report
----
job.batch/by-hand created

run 1h
----
1h0m0s: now

kubectl events --for cronjob/report
----
LAST SEEN           TYPE      REASON          OBJECT           MESSAGE
59m (x3 over 60m)   Warning   UnexpectedJob   CronJob/report   Saw a job that the controller did not create or forgot: by-hand

# The Job does not change during the next day, but a resync raises the event's
# count from 3 to 4.
run 24h
----
25h0m0s: now

kubectl events --for cronjob/report
----
LAST SEEN             TYPE      REASON          OBJECT           MESSAGE
5h36m (x4 over 25h)   Warning   UnexpectedJob   CronJob/report   Saw a job that the controller did not create or forgot: by-hand
