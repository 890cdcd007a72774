# A CronJob that is resumed after a long suspension starts at most one missed run.
#
# Users often expect either a Job for every missed run, or no Job at all
# (kubernetes/kubernetes#45825). The runs that were scheduled during the
# suspension count as missed. This hourly CronJob has no startingDeadlineSeconds,
# so its latest missed run is still due. The controller starts that run as soon as
# the CronJob is resumed.

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: hourly}
spec:
  schedule: "0 * * * *"
  suspend: true
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/hourly created

run 72h30m events
----
72h30m0s: now

edit cronjob/hourly
spec: {suspend: false}
----
cronjob.batch/hourly edited

run 10s events
----
72h30m0s: SuccessfulCreate cronjob/hourly: Created job hourly-29458080
72h30m0s: SuccessfulCreate job/hourly-29458080: Created pod: hourly-29458080-mltwm
72h30m0s: Scheduled pod/hourly-29458080-mltwm: Successfully assigned default/hourly-29458080-mltwm to node-1
72h30m0s: Pulling pod/hourly-29458080-mltwm: Pulling image "busybox:1.36"
72h30m0s: Pulled pod/hourly-29458080-mltwm: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
72h30m0s: Created pod/hourly-29458080-mltwm: Container created
72h30m0s: Started pod/hourly-29458080-mltwm: Container started
72h30m6s: Completed job/hourly-29458080: Job completed
72h30m6s: SawCompletedJob cronjob/hourly: Saw completed job: hourly-29458080, condition: Complete
72h30m10s: now

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
hourly-29458080   Complete   1/1           6s         10s

# The Job was created at 00:30 on the fourth day (72h30m), for the run that was
# scheduled at 00:00. An annotation records the scheduled time.

show job/hourly-29458080 metadata.annotations
----
metadata.annotations:
  batch.kubernetes.io/cronjob-scheduled-timestamp: "2026-01-04T00:00:00Z"

# Suspend the CronJob again, with a starting deadline of 10 minutes. When it is
# resumed, the latest run is 30 minutes late, so the controller skips that run and
# waits for the next.

edit cronjob/hourly
spec: {suspend: true, startingDeadlineSeconds: 600}
----
cronjob.batch/hourly edited

run 48h
----
120h30m10s: now

edit cronjob/hourly
spec: {suspend: false}
----
cronjob.batch/hourly edited

run 10s events
----
120h30m20s: now

why cronjob/hourly from=120h
----
120h30m10s: spec.startingDeadlineSeconds: the scheduled time 2026-01-06T00:00:00Z was more than 600 seconds ago: that run is missed
120h30m10s: spec.schedule: waiting for the next scheduled time

run 30m events
----
121h0m0s: SuccessfulCreate cronjob/hourly: Created job hourly-29461020
121h0m0s: SuccessfulCreate job/hourly-29461020: Created pod: hourly-29461020-nxwzj
121h0m0s: Scheduled pod/hourly-29461020-nxwzj: Successfully assigned default/hourly-29461020-nxwzj to node-1
121h0m0s: Pulled pod/hourly-29461020-nxwzj: Container image "busybox:1.36" already present on machine and can be accessed by the pod
121h0m0s: Created pod/hourly-29461020-nxwzj: Container created
121h0m0s: Started pod/hourly-29461020-nxwzj: Container started
121h0m6s: Completed job/hourly-29461020: Job completed
121h0m6s: SawCompletedJob cronjob/hourly: Saw completed job: hourly-29461020, condition: Complete
121h0m20s: now
