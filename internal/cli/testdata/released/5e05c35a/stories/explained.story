do fail x2 after 3s, succeed after 10s
job pi never limit=4
----
job.batch/pi created

at 20s result
run
----
20s: result
  Job pi has not finished after 20s.
  2 pods failed: container main exited with code 1.
  The Job controller waited 10s before the replacement pod (back-off).
  The Job controller is backing off, and creates the next pod in 16s.
47s: now

result
----
Job pi completed after 47s: 1 pod succeeded.
2 pods failed: container main exited with code 1.
The Job controller waited 10s and 20s before the replacement pods (back-off).

why job/pi
----
0s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
4s: pod failure back-off: 1 failure since the latest success: the next pod is created 10s after the last one
4s: tracking finalizers: pod pi-cwk8l counts as failed: in all 0 succeeded and 1 failed
13s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
17s: pod failure back-off: 2 failures since the latest success: the next pod is created 20s after the last one
17s: tracking finalizers: pod pi-89v8s counts as failed: in all 0 succeeded and 2 failed
36s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
47s: spec.completions: 1 success of 1 wanted, and no pod is active
47s: tracking finalizers: pod pi-nb985 counts as succeeded: in all 1 succeeded and 2 failed

cluster
do fail after 1s
cronjob hourly @hourly limit=0
----
cronjob.batch/hourly created

run 150m
----
2h30m0s: now

result
----
CronJob hourly created 2 Jobs.
2 Jobs failed after 1s: BackoffLimitExceeded. For example, hourly-29453820:
  Pod hourly-29453820-r5nrl failed: container main exited with code 1.
  With 1 failed pod, the Job exceeded its backoffLimit of 0.

cluster
do hang
job stuck
----
job.batch/stuck created

run
----
stopped at 2s: nothing is left to happen (seed 0); still going on:
  job default/stuck: 1 active, 0 succeeded, 0 failed
  pod default/stuck-7xpkx: Running

result job/stuck
----
Job stuck has not finished after 2s.
Pod stuck-7xpkx is still running container main.
