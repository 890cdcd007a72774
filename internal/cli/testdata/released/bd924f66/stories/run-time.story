defaults v4

apply -f helper.yaml
----
job.batch/load created

apply -f failing.yaml
----
job.batch/both created

run
----
40m1s: now

get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
both   Complete   1/1           40m        40m
load   Complete   1/1           10m        40m

get pods
----
NAME         READY   STATUS      RESTARTS   AGE
both-fkqn5   0/1     Completed   0          40m
load-8n2c8   0/2     Completed   0          40m
