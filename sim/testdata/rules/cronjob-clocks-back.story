# A CronJob can run twice when daylight saving time ends.
#
# On 1 November 2026, clocks in New York go from 01:59 EDT back to 01:00 EST. The
# time 01:30 occurs twice, so a backup that is scheduled for 01:30 runs twice, an
# hour apart. Kubernetes does not prevent this. Times outside the repeated hour
# are not affected.

cluster at=2026-10-31T00:00:00Z

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: "30 1 * * *"
  timeZone: America/New_York
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/backup created

# "slots" advances the clock and prints the outcome of each scheduled run.

slots cronjob/backup for=72h
----
Sat 2026-10-31 01:30:00 EDT: Run 100ms later, Complete after 6s
Sun 2026-11-01 01:30:00 EDT: Run 100ms later, Complete after 6s
Sun 2026-11-01 01:30:00 EST: Run 100ms later, Complete after 6s, a clock change repeats this time
Mon 2026-11-02 01:30:00 EST: Run 100ms later, Complete after 6s

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
backup-29891850   Complete   1/1           6s         42h
backup-29891910   Complete   1/1           6s         41h
backup-29893350   Complete   1/1           6s         17h

# An hourly CronJob keeps running once an hour, so it runs 25 times that day.
cluster at=2026-11-01T03:30:00Z

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: hourly}
spec:
  schedule: "0 * * * *"
  timeZone: America/New_York
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/hourly created

slots cronjob/hourly for=5h
----
Sun 2026-11-01 00:00:00 EDT: Run 100ms later, Complete after 6s
Sun 2026-11-01 01:00:00 EDT: Run 100ms later, Complete after 6s
Sun 2026-11-01 01:00:00 EST: Run 100ms later, Complete after 6s
Sun 2026-11-01 02:00:00 EST: Run 100ms later, Complete after 6s
Sun 2026-11-01 03:00:00 EST: Run 100ms later, Complete after 6s

# Without spec.timeZone, the schedule uses the controller's time zone. Here that
# is UTC, which has no clock changes.

cluster at=2026-11-01T00:00:00Z

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: utc}
spec:
  schedule: "30 1 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/utc created

slots cronjob/utc for=48h
----
Sun 2026-11-01 01:30:00 UTC: Run 100ms later, Complete after 6s
Mon 2026-11-02 01:30:00 UTC: Run 100ms later, Complete after 6s
