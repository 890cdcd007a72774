defaults v4

apply -f similar-names.yaml
----
cronjob.batch/backup created
job.batch/backup-postgres created

run 4h
----
4h0m0s: now

get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
backup-29453940   Complete   1/1           40m        60m
backup-postgres   Failed     0/1           4h         4h
