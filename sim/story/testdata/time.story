# Time passes only when a command says so.

cluster names=numbered
do succeed after 10s

job pi
----
job.batch/pi created

# "run" with a length of time goes that far, and without one until every Job is finished and every
# pod has ended.

run 3s
----
3s: now

run events
----
11s: Completed job/pi: Job completed
11s: now

# "watch" prints each change on the way, as kubectl get -w does.

job e
----
job.batch/e created

watch jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
pi     Complete   1/1           11s        11s
e      Running    0/1                      0s
e      Running    0/1           0s         0s
e      Running    0/1           1s         1s
e      SuccessCriteriaMet   0/1           11s        11s
e      Complete             1/1           11s        11s
22s: now

# "until done" looks at Jobs only, and "until idle" waits until nothing is left to happen, such as
# the deletion of a Job whose time to live is over.

job short-lived ttl=60s
----
job.batch/short-lived created

until done
----
33s: now

until idle
----
1m33s: now

get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
e      Complete   1/1           11s        82s
pi     Complete   1/1           11s        93s

# "at" carries out a command later. What it prints comes with the run in which that happens.

do hang

job long never deadline=1h
----
job.batch/long created

at 2m patch job long -p '{"spec":{"suspend":true}}'

run 1m
----
2m0s: patch job long -p '{"spec":{"suspend":true}}'
  job.batch/long patched
2m33s: now

get jobs long
----
NAME   STATUS      COMPLETIONS   DURATION   AGE
long   Suspended   0/1                      60s

# A time that is over is refused.

at 1s delete job long
----
at 1s: it is 2m33s now, so that time has already passed

# "within" sets an end to a command that would go on for longer.

patch job long -p '{"spec":{"suspend":false}}'
----
job.batch/long patched

within 5s get pods -w
----
NAME       READY   STATUS      RESTARTS   AGE
e-00001    0/1     Completed   0          2m22s
pi-00001   0/1     Completed   0          2m33s
long-00002   0/1     Pending     0          0s
long-00002   0/1     Pending     0          0s
long-00002   1/1     Running     0          0s

within 5s run
----
2m43s: now

# A CronJob goes on for ever, so that a length of time is needed.

cronjob tick '* * * * *'
----
cronjob.batch/tick created

run
----
the schedule of cronjob default/tick has no end: set a time limit, as in run 1h

run 30s
----
3m13s: now

# "until done" does not wait for the CronJob, but for the other Jobs. One that hangs for ever is not
# waited for longer than a day.

cluster names=numbered
do succeed after 10s
do job/stuck hang

cronjob tick '*/5 * * * *'
----
cronjob.batch/tick created

job stuck
----
job.batch/stuck created

until done
----
stopped after 24h, because a CronJob's schedule has no end; not finished: job default/stuck (1 active, 0 succeeded, 0 failed): set a time limit, as in within 48h until done

within 48h until done
----
72h0m0.1s: now

# One that takes longer than a day and still goes on is waited for.

cluster names=numbered
do succeed after 10s
do job/long succeed after 30h
do job/slow succeed after 30h
do job/stuck hang

cronjob tick '*/5 * * * *'
----
cronjob.batch/tick created

job long
----
job.batch/long created

until done
----
30h0m11.1s: now

job stuck
----
job.batch/stuck created

job slow
----
job.batch/slow created

until done
----
stopped after 48h, because a CronJob's schedule has no end; not finished: job default/stuck (1 active, 0 succeeded, 0 failed), job default/tick-29458440 (1 active, 0 succeeded, 0 failed): set a time limit, as in within 96h until done

# An image that never comes is asked for again and again. "run" ends when nothing else is left.

cluster names=numbered
do imageCannotBePulled

job stuck
----
job.batch/stuck created

run
----
stopped at 10m11s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/stuck: 1 active, 0 succeeded, 0 failed
  pod default/stuck-00001: Pending, container main waits: ImagePullBackOff Back-off pulling image "busybox:1.36": ErrImagePull: rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/busybox:1.36": failed to resolve reference "docker.io/library/busybox:1.36": docker.io/library/busybox:1.36: not found

# Where something is still planned, time goes on until then.

at 100h delete job stuck

run
----
100h0m0s: delete job stuck
  job.batch "stuck" deleted from default namespace
100h0m0s: now

# A pod that does not belong to a Job is restarted whenever it ends, if nothing else is said.

do succeed after 1m

kubectl run web --image=nginx
----
pod/web created

run
----
stopped at 100h11m10s: nothing is left to happen but the same retries (seed 0); still going on:
  pod default/web: Running
