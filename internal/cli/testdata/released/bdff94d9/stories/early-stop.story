defaults v8
apply -f narrow.yaml
----
resourcequota/team created
job.batch/workers created

run
----
stopped at 12m0s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/workers: 3 active, 0 succeeded, 0 failed

get jobs
----
NAME      STATUS    COMPLETIONS   DURATION   AGE
workers   Running   0/1 of 4      12m        12m

cluster
do fail after 1s
apply -f parts.yaml
----
job.batch/parts created

show job/parts spec.backoffLimit
----
spec.backoffLimit: 2.147483647e+09

run 10m
----
10m0s: now

result job/parts
----
Job parts has not finished after 10m.
Container main exited with code 1 and was restarted 12 times in all.
The kubelet waited 0s to 2m40s before each of the 12 restarts (CrashLoopBackOff).
2 pods of indexes 0 and 1 are in CrashLoopBackOff: container main exited with code 1.
