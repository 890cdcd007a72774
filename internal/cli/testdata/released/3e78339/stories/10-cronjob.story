# 10. A CronJob makes Jobs.
#
# A Job has no schedule. A CronJob has, and makes a Job at each of its times: this one at every
# fifth minute. The clock starts at midnight, UTC.

cluster names=numbered
do succeed after 30s

cronjob backup '*/5 * * * *'
----
cronjob.batch/backup created

run 16m
----
16m0s: now

get cronjobs,jobs
----
----
NAME                   SCHEDULE      TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
cronjob.batch/backup   */5 * * * *   <none>     False     0        60s             16m

NAME                        STATUS     COMPLETIONS   DURATION   AGE
job.batch/backup-29453765   Complete   1/1           31s        11m
job.batch/backup-29453770   Complete   1/1           31s        6m
job.batch/backup-29453775   Complete   1/1           31s        60s
----
----

# There is one Job for each time; the number in its name is that time, in minutes since 1970. An
# hour later there are twelve more, but the older ones are gone: a CronJob keeps the latest three
# that succeeded, and the latest one that failed.

run 1h
----
1h16m0s: now

get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
backup-29453825   Complete   1/1           31s        11m
backup-29453830   Complete   1/1           31s        6m
backup-29453835   Complete   1/1           31s        60s

# What if a Job takes longer than until the next time? Two would run side by side. With the
# concurrencyPolicy Forbid the next one has to wait. "slots" shows what becomes of each time.

do succeed after 7m

cronjob slow '*/5 * * * *' forbid
----
cronjob.batch/slow created

slots cronjob/slow for=30m
----
Thu 2026-01-01 01:20:00 UTC: Run 100ms after it, Complete after 7m1s
Thu 2026-01-01 01:25:00 UTC: Run 2m1.1s after it, Complete after 7m1s
Thu 2026-01-01 01:30:00 UTC: Run 4m2.1s after it, Complete after 7m1s
Thu 2026-01-01 01:35:00 UTC: Forbidden
Thu 2026-01-01 01:40:00 UTC: Run 1m3.1s after it, Unfinished
Thu 2026-01-01 01:45:00 UTC: Forbidden

# The second Job started two minutes late, when the first had ended, and the third four. Then one
# was left out. If your Jobs take longer than their schedule allows, some will never run.
