# Editing a CronJob's schedule does not postpone a sync that is already queued.
#
# The controller's work queue holds the time of the CronJob's next sync. An edit
# of the schedule requests a sync at the new scheduled time (updateCronJob), and
# the queue keeps the earlier of the two times.

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: moved}
spec:
  schedule: "0 6 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/moved created

run 5h
----
5h0m0s: now

# Move the run from 06:00 to 08:00. The controller still syncs at 06:00, but
# creates no Job.

edit cronjob/moved
spec: {schedule: "0 8 * * *"}
----
cronjob.batch/moved edited

run 2h events
----
7h0m0s: now

why cronjob/moved
----
0s: spec.schedule: waiting for the next scheduled time
6h0m0.1s: spec.schedule: waiting for the next scheduled time

# Move the run from 08:00 to 07:30. The sync moves to the earlier time, and
# creates a Job.

edit cronjob/moved
spec: {schedule: "30 7 * * *"}
----
cronjob.batch/moved edited

run 1h30m events
----
7h30m0s: SuccessfulCreate cronjob/moved: Created job moved-29454210
7h30m0s: SuccessfulCreate job/moved-29454210: Created pod: moved-29454210-4x6f4
7h30m0s: Scheduled pod/moved-29454210-4x6f4: Successfully assigned default/moved-29454210-4x6f4 to node-1
7h30m0s: Pulling pod/moved-29454210-4x6f4: Pulling image "busybox:1.36"
7h30m0s: Pulled pod/moved-29454210-4x6f4: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
7h30m0s: Created pod/moved-29454210-4x6f4: Container created
7h30m0s: Started pod/moved-29454210-4x6f4: Container started
7h30m6s: Completed job/moved-29454210: Job completed
7h30m6s: SawCompletedJob cronjob/moved: Saw completed job: moved-29454210, condition: Complete
8h30m0s: now

# At 08:30, move the run to 08:15. Today's 08:15 run is now due, because it lies
# after status.lastScheduleTime, which is 07:30. (A CronJob that has never run
# uses its creation time instead.) However, the edit only requests a sync for
# 08:15 tomorrow, and the queued sync is at 07:30 tomorrow. No Job is created for
# now.

edit cronjob/moved
spec: {schedule: "15 8 * * *"}
----
cronjob.batch/moved edited

run 1m events
----
8h31m0s: now

kubectl get cronjob moved
----
NAME    SCHEDULE     TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
moved   15 8 * * *   <none>     False     0        61m             8h

# A change that leaves the schedule alone, such as a new label, triggers a sync
# immediately. That sync creates the Job for 08:15.

edit cronjob/moved
metadata: {labels: {seen: "yes"}}
----
cronjob.batch/moved edited

run 10s events
----
8h31m0s: SuccessfulCreate cronjob/moved: Created job moved-29454255
8h31m0s: SuccessfulCreate job/moved-29454255: Created pod: moved-29454255-nlnch
8h31m0s: Scheduled pod/moved-29454255-nlnch: Successfully assigned default/moved-29454255-nlnch to node-1
8h31m0s: Pulled pod/moved-29454255-nlnch: Container image "busybox:1.36" already present on machine and can be accessed by the pod
8h31m0s: Created pod/moved-29454255-nlnch: Container created
8h31m0s: Started pod/moved-29454255-nlnch: Container started
8h31m6s: Completed job/moved-29454255: Job completed
8h31m6s: SawCompletedJob cronjob/moved: Saw completed job: moved-29454255, condition: Complete
8h31m10s: now
