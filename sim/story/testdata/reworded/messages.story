# An earlier release recorded this story. Do not rewrite it: it tests the old wordings.

expect status=Complete
----
there is no job

do fail x2, succeed, fail, succeed
----

job a completions=2
----
job.batch/a created

run
----
42s: now

why
----
0s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
1s: pod failure back-off: 1 failure: the next pod is created 10s after the last failure
1s: tracking finalizers: pod a-jzs6b counts as failed: the totals are 0 succeeded and 1 failed
10s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
11s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
11s: tracking finalizers: pod a-nx7tv counts as failed: the totals are 0 succeeded and 2 failed
30s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
31s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
31s: tracking finalizers: pod a-vp44b counts as succeeded: the totals are 1 succeeded and 2 failed
32s: pod failure back-off: 1 failure: the next pod is created 10s after the last failure
32s: tracking finalizers: pod a-ksw8v counts as failed: the totals are 1 succeeded and 3 failed
41s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
42s: spec.completions: 2 successes of 2 required, and no pod is active, so the Job has succeeded
42s: tracking finalizers: pod a-2vmkv counts as succeeded: the totals are 2 succeeded and 3 failed

at 1s get pods
----
at 1s: it is 42s now

at 1h at 1s get pods
----

run 2h
----
1h0m0s: at 1s get pods
  at 1s: it is 1h0m0s now
2h0m42s: now

cluster names=numbered
----

do hang
----

job a parallelism=2
----
job.batch/a created

run 5s
----
5s: now

patch pod a-00001 -p '{"spec":{"activeDeadlineSeconds":5}}'
----
The Pod "a-00001" is invalid: spec: Forbidden: a change of the spec of a pod is not simulated, but for the removal of schedulingGates

patch job a -p '{"spec":{"parallelism":0}}'
----
job.batch/a patched

run 1m
----
1m5s: now

why
----
0s: spec.parallelism: 0 pods are active, 2 are wanted: creating 2
5s: spec.parallelism: 2 pods are active, 0 are wanted: deleting 2
6s: spec.parallelism: no pod is wanted: none is created

cluster
----

do succeed after 1s, succeed after 9s
----

job a parallelism=2 ttl=1m
----
job.batch/a created

run 30s
----
30s: now

why
----
0s: spec.parallelism: 0 pods are active, 2 are wanted: creating 2
1s: work queue: a pod has succeeded: no more are created, and the active ones run to their end
1s: tracking finalizers: pod a-jzs6b counts as succeeded: the totals are 1 succeeded and 0 failed
10s: work queue: 2 successes, and no active pod is left, so the Job has succeeded
10s: tracking finalizers: pod a-nx7tv counts as succeeded: the totals are 2 succeeded and 0 failed
10s: spec.ttlSecondsAfterFinished: the Job has finished: it is deleted 1m0s later

run 5m
----
5m30s: now

status job/a
----
job/a: its ttlSecondsAfterFinished has removed it

cluster
----

do fail
----

job a indexed completions=1 indexlimit=0
----
job.batch/a created

job b indexed completions=3 parallelism=3 indexlimit=0
----
job.batch/b created

apply
{apiVersion: batch/v1, kind: Job, metadata: {name: c, namespace: default}, spec: {completionMode: Indexed, completions: 3, parallelism: 2, backoffLimitPerIndex: 1, podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [1]}}]}, template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}
----
job.batch/c created

run
----
2s: now

why
----
job/a
0s: spec.parallelism: 0 pods are active, 1 is wanted: creating 1
1s: spec.backoffLimitPerIndex: index 0 has failed for good, with more failures than the limit of 0
1s: spec.backoffLimitPerIndex: all of 1 index have ended, and 1 of them failed
1s: tracking finalizers: pod a-0-tkzlv counts as failed: the totals are 0 succeeded and 1 failed
job/b
0s: spec.parallelism: 0 pods are active, 3 are wanted: creating 3
1s: spec.backoffLimitPerIndex: 3 indexes have failed for good, starting with index 0, with more failures than the limit of 0
1s: spec.backoffLimitPerIndex: all of 3 indexes have ended, and 3 of them failed
1s: tracking finalizers: 0 succeeded and 3 failed pods are counted: the totals are 0 succeeded and 3 failed
job/c
0s: spec.parallelism: 0 pods are active, 2 are wanted: creating 2
1s: spec.podFailurePolicy: 2 indexes have failed for good, starting with index 0: their pods match a rule with the action FailIndex
1s: spec.parallelism: 0 pods are active, 2 are wanted: creating 1
1s: tracking finalizers: 0 succeeded and 2 failed pods are counted: the totals are 0 succeeded and 2 failed
2s: spec.podFailurePolicy: index 2 has failed for good: its pod matches a rule with the action FailIndex
2s: spec.backoffLimitPerIndex: all of 3 indexes have ended, and 3 of them failed
2s: tracking finalizers: pod c-2-6vzgk counts as failed: the totals are 0 succeeded and 3 failed

cluster
----

do hang
----

apply
{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: one}, spec: {managedBy: example.com/mine, template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}
----
job.batch/a created

apply
{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: two}, spec: { template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}
----
job.batch/a created

run 5s
----
5s: now

why job/a
----
job/a: it is in the namespaces one, two: say which, as in job/one/a

why job/one/a
----
0s: spec.managedBy: example.com/mine is in charge of the Job: this controller leaves it alone
