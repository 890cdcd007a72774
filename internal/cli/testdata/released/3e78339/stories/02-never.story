# 2. restartPolicy Never: a new pod for each failure.
#
# Programs fail. This one fails twice before it succeeds. "job" makes a Job of a few words;
# "never" is its restartPolicy.

cluster names=numbered
do fail x2 after 1s, succeed after 1s

job report never
----
job.batch/report created

run
----
33s: now

# "Never" means that the containers of a pod are not restarted. It does not mean that the Job
# gives up: it makes another pod.

get pods
----
NAME           READY   STATUS      RESTARTS   AGE
report-00001   0/1     Error       0          33s
report-00002   0/1     Error       0          22s
report-00003   0/1     Completed   0          1s

# Look at the ages. The second pod did not come at once, and the third came later still: the
# Job waits 10 seconds after the first failure, then 20, then 40, up to ten minutes. "why"
# shows the rules that decided, with their arithmetic.

why job/report
----
0s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
1s: pod failure back-off: 1 failure since the latest success: the next pod is created 10s after the last one
1s: tracking finalizers: pod report-00001 counts as failed: in all 0 succeeded and 1 failed
11s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
12s: pod failure back-off: 2 failures since the latest success: the next pod is created 20s after the last one
12s: tracking finalizers: pod report-00002 counts as failed: in all 0 succeeded and 2 failed
32s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
33s: spec.completions: 1 success of 1 wanted, and no pod is active
33s: tracking finalizers: pod report-00003 counts as succeeded: in all 1 succeeded and 2 failed

# The failed pods stay, with their logs. That is what Never is good for.

expect job/report status=Complete pods=3 restarts=0
