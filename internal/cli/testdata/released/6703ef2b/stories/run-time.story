defaults v5

apply -f helper.yaml
----
job.batch/load created

apply -f failing.yaml
----
job.batch/both created

run
----
stopped at 1h20m10s: nothing is left to happen (seed 0); still going on:
  job default/load: 1 active, 0 succeeded, 0 failed
  pod default/load-8n2c8: Running

get jobs
----
NAME   STATUS    COMPLETIONS   DURATION   AGE
both   Failed    0/1           80m        80m
load   Running   0/1           80m        80m

get pods
----
NAME         READY   STATUS     RESTARTS   AGE
both-fkqn5   0/1     Error      0          80m
load-8n2c8   1/2     NotReady   0          80m
