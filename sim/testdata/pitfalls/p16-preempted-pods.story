# By default, a disrupted pod counts toward backoffLimit.
#
# A pod that fails because of preemption, node pressure or a drain counts like a
# pod whose program failed (kubernetes/kubernetes#69785). Such pods have the
# condition DisruptionTarget. If a podFailurePolicy ignores that condition, the
# Job replaces them without counting a failure. Below, "evict" simulates a
# node-pressure eviction, which fails the Job "counts", but not the Job "ignores".

cluster nodes=a,b,c,d

do hang

apply
apiVersion: batch/v1
kind: Job
metadata: {name: counts}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: ignores}
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget}]
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/counts created
job.batch/ignores created

run 10s
----
10s: now

evict job/counts
----
pod/counts-bbs2m evicted

evict job/ignores
----
pod/ignores-rgjvf evicted

run 5s
----
15s: now

kubectl get jobs
----
NAME      STATUS    COMPLETIONS   DURATION   AGE
counts    Failed    0/1           15s        15s
ignores   Running   0/1           15s        15s

# An ignored failure still increases the back-off. The Job creates a replacement
# 10s after the first eviction, and 20s after the second.

why job/ignores
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
11s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
11s: spec.podFailurePolicy: 1 failed pod is ignored by a rule: no failure is counted

run 15s
----
30s: now

evict job/ignores
----
pod/ignores-ntqxn evicted

run 30s
----
1m0s: now

pods job/ignores
----
ignores-rgjvf: created at 0s, Error
ignores-ntqxn: created at 20s, Error
ignores-nhp64: created at 50s, Running

show job/ignores status.failed status.active
----
status.failed: none
status.active: 1
