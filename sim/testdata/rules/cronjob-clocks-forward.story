# A CronJob can skip a run when daylight saving time starts.
#
# On 8 March 2026, clocks in New York go from 01:59 EST to 03:00 EDT. The time
# 02:30 does not occur that day, so a backup that is scheduled for 02:30 does not
# run. Kubernetes records no event about this. The "slots" command, which lists
# scheduled runs, marks the run as LeftOut.

cluster at=2026-03-07T00:00:00Z

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: "30 2 * * *"
  timeZone: America/New_York
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/backup created

slots cronjob/backup for=96h
----
Sat 2026-03-07 02:30:00 EST: Run 100ms later, Complete after 6s
Sun 2026-03-08 02:30:00 EST: LeftOut
Mon 2026-03-09 02:30:00 EDT: Run 100ms later, Complete after 6s
Tue 2026-03-10 02:30:00 EDT: Run 100ms later, Complete after 6s

kubectl get cronjob backup
----
NAME     SCHEDULE     TIMEZONE           SUSPEND   ACTIVE   LAST SCHEDULE   AGE
backup   30 2 * * *   America/New_York   False     0        17h             4d

# The controller does not start the run later. The scheduled time never occurred,
# so it does not count as missed.

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
backup-29547810   Complete   1/1           6s         3d16h
backup-29550630   Complete   1/1           6s         41h
backup-29552070   Complete   1/1           6s         17h

# Runs at 01:30 and 03:30 take place as usual, but are only one hour apart.
cluster at=2026-03-08T06:00:00Z

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: around}
spec:
  schedule: "30 1,2,3 * * *"
  timeZone: America/New_York
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/around created

slots cronjob/around for=24h
----
Sun 2026-03-08 01:30:00 EST: Run 100ms later, Complete after 6s
Sun 2026-03-08 02:30:00 EST: LeftOut
Sun 2026-03-08 03:30:00 EDT: Run 100ms later, Complete after 6s
Mon 2026-03-09 01:30:00 EDT: Run 100ms later, Complete after 6s

# An hourly CronJob keeps running once an hour, so it runs 23 times that day.
cluster at=2026-03-08T05:30:00Z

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

slots cronjob/hourly for=4h
----
Sun 2026-03-08 01:00:00 EST: Run 100ms later, Complete after 6s
Sun 2026-03-08 03:00:00 EDT: Run 100ms later, Complete after 6s
Sun 2026-03-08 04:00:00 EDT: Run 100ms later, Complete after 6s
Sun 2026-03-08 05:00:00 EDT: Run 100ms later, Complete after 6s
