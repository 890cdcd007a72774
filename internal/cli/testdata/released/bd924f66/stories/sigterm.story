defaults v4

apply -f sleep.yaml
----
job.batch/nap created

run
----
1m33s: now

get jobs
----
NAME   STATUS   COMPLETIONS   DURATION   AGE
nap    Failed   0/1           93s        93s
