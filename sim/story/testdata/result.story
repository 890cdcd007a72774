# result explains one Job or CronJob, or all of them.

result
----
There are no Jobs.

do fail after 1s

job once limit=0
----
job.batch/once created

cronjob hourly '0 * * * *' limit=0
----
cronjob.batch/hourly created

run 150m
----
2h30m0s: now

result job/once
----
Job once failed after 1s: BackoffLimitExceeded.
Pod once-m8668 failed: container main exited with code 1.
With 1 failed pod, the Job exceeded its backoffLimit of 0.

result cronjob/hourly
----
CronJob hourly created 2 Jobs.
2 Jobs failed after 1s: BackoffLimitExceeded. For example, hourly-29453820:
  Pod hourly-29453820-r5nrl failed: container main exited with code 1.
  With 1 failed pod, the Job exceeded its backoffLimit of 0.

result
----
----
CronJob hourly created 2 Jobs.
2 Jobs failed after 1s: BackoffLimitExceeded. For example, hourly-29453820:
  Pod hourly-29453820-r5nrl failed: container main exited with code 1.
  With 1 failed pod, the Job exceeded its backoffLimit of 0.

Job once failed after 1s: BackoffLimitExceeded.
Pod once-m8668 failed: container main exited with code 1.
With 1 failed pod, the Job exceeded its backoffLimit of 0.
----
----

result job/none
----
job/none: there is no such job
