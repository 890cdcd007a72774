# A suspended CronJob goes on speaking of a Job that was made by hand.
#
# A Job from `kubectl create job --from=cronjob/…` is the CronJob's, but not in its list of
# active Jobs. The controller says so whenever it looks at the CronJob, suspended or not: when
# the Job changes, and while it only runs at each resync of the informers (syncCronJob: its
# loop over the Jobs comes before it looks at spec.suspend).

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

run 24h
----
25h0m0s: now

kubectl events --for cronjob/report
----
LAST SEEN             TYPE      REASON          OBJECT           MESSAGE
5h36m (x4 over 25h)   Warning   UnexpectedJob   CronJob/report   Saw a job that the controller did not create or forgot: by-hand
