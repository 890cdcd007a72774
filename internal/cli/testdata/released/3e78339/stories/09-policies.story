# 9. podFailurePolicy: not every failure is the same.
#
# This program exits with 42 where its input is wrong: to try again is useless. And pods fail
# that have done nothing wrong, because their node runs out of memory. A policy says what to
# do; its rules are tried in order.

cluster names=numbered nodes=east,west
do succeed after 1m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: convert}
spec:
  completions: 2
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes: {containerName: main, operator: In, values: [42]}
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget}]
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/convert created

# After 20 seconds its pod is evicted. "at" carries out a command later on.

at 20s evict job/convert

run 1m
----
20s: evict job/convert
  pod/convert-00001 evicted
1m0s: now

get jobs,pods
----
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/convert   Running   0/2           60s        60s

NAME                READY   STATUS    RESTARTS   AGE
pod/convert-00001   0/1     Error     0          60s
pod/convert-00002   1/1     Running   0          30s
----
----

show job/convert status.failed
----
status.failed: none

# A pod has failed, another one has taken its place, and the Job has counted nothing. While that
# one runs, the input goes bad: what "do" says is for the containers that start from now on.

do exit 42 after 1s

until done
----
1m32s: now

get jobs,pods
----
----
NAME                STATUS   COMPLETIONS   DURATION   AGE
job.batch/convert   Failed   1/2           92s        92s

NAME                READY   STATUS      RESTARTS   AGE
pod/convert-00001   0/1     Error       0          92s
pod/convert-00002   0/1     Completed   0          62s
pod/convert-00003   0/1     Error       0          1s
----
----

# The default limit would have allowed six more tries. The first rule ended the Job at once.

expect job/convert status=Failed reason=PodFailurePolicy succeeded=1 failed=1 pods=3
