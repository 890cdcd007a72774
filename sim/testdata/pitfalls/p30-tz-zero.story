# The API server rejects a time zone inside a CronJob's schedule.
#
# The cron library that Kubernetes uses accepts the prefixes TZ= and CRON_TZ=, but
# Kubernetes does not support them. The schedule "TZ=0" makes that library panic,
# which once crashed the controller (kubernetes/kubernetes#41655,
# robfig/cron#554). Today the API server rejects any new CronJob with TZ in its
# schedule. jobsim does the same, and does not panic.

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: zero}
spec:
  schedule: "TZ=0"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
The CronJob "zero" is invalid: 
* spec.schedule: Invalid value: "TZ=0": invalid schedule format: runtime error: slice bounds out of range [:-1]
* spec.schedule: Invalid value: "TZ=0": cannot use TZ or CRON_TZ in schedule, use timeZone field instead

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: berlin}
spec:
  schedule: "CRON_TZ=Europe/Berlin 30 4 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
The CronJob "berlin" is invalid: spec.schedule: Invalid value: "CRON_TZ=Europe/Berlin 30 4 * * *": cannot use TZ or CRON_TZ in schedule, use timeZone field instead

# Use spec.timeZone instead. It must name an IANA time zone, so "Local" and
# unknown names are rejected.

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: berlin}
spec:
  schedule: "30 4 * * *"
  timeZone: Europe/Berlin
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/berlin created

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: local}
spec:
  schedule: "30 4 * * *"
  timeZone: Local
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
The CronJob "local" is invalid: spec.timeZone: Invalid value: "Local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: nowhere}
spec:
  schedule: "30 4 * * *"
  timeZone: Europe/Atlantis
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
The CronJob "nowhere" is invalid: spec.timeZone: Invalid value: "Europe/Atlantis": unknown time zone Europe/Atlantis

# "slots" advances the clock and prints the outcome of each scheduled run.

slots cronjob/berlin for=48h
----
Thu 2026-01-01 04:30:00 CET: Run 100ms later, Complete after 6s
Fri 2026-01-02 04:30:00 CET: Run 100ms later, Complete after 6s

# An update that adds TZ to the schedule is rejected too.

edit cronjob/berlin
spec: {schedule: "TZ=0"}
----
The CronJob "berlin" is invalid: 
* spec.schedule: Invalid value: "TZ=0": invalid schedule format: runtime error: slice bounds out of range [:-1]
* spec.schedule: Invalid value: "TZ=0": cannot use TZ or CRON_TZ in schedule, use timeZone field instead
