# Evicting all of a Job's workers at once can fail the Job.
#
# If a node runs out of memory and its kubelet evicts every worker, the Job can
# fail instead of replacing them (kubernetes/kubernetes#71688). The "evict"
# command simulates such evictions. Each worker ends in phase Failed with the
# reason Evicted, and counts as one failure. Ten evicted workers exceed the
# default backoffLimit of 6, so the Job "ten" fails immediately.

do hang

apply
apiVersion: batch/v1
kind: Job
metadata: {name: ten}
spec:
  parallelism: 10
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: five}
spec:
  parallelism: 5
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/ten created
job.batch/five created

run 60s
----
1m0s: now

evict job/ten
----
pod/ten-xmwn7 evicted
pod/ten-96hpn evicted
pod/ten-bjdd6 evicted
pod/ten-vkdtv evicted
pod/ten-gtjq4 evicted
pod/ten-nlhch evicted
pod/ten-54xx6 evicted
pod/ten-lh759 evicted
pod/ten-hk5xm evicted
pod/ten-td6sx evicted

evict job/five
----
pod/five-g9wt5 evicted
pod/five-4gl77 evicted
pod/five-8d4k4 evicted
pod/five-jr8jb evicted
pod/five-m9z72 evicted

run 1s
----
1m1s: now

kubectl get jobs
----
NAME   STATUS    COMPLETIONS   DURATION   AGE
five   Running   0/1 of 5      61s        61s
ten    Failed    0/1 of 10     61s        61s

why job/ten
----
0s: spec.parallelism: 0 pods are active, 10 are desired: creating 10
1m1s: spec.backoffLimit: 10 pods have failed, more than the limit of 6
1m1s: tracking finalizers: 0 succeeded and 10 failed pods are counted: the totals are 0 succeeded and 10 failed

# The Job "five" is within the limit, so it replaces its pods. However, the
# back-off doubles for each failed pod, so five simultaneous failures result in a
# delay of 160s (10s, doubled four times). The new pods then stay Pending until
# 6m, because the node keeps its memory-pressure taint for five minutes after the
# evictions (evictionPressureTransitionPeriod).

run 160s
----
3m41s: now

why job/five
----
0s: spec.parallelism: 0 pods are active, 5 are desired: creating 5
1m1s: pod failure back-off: 5 consecutive failures: the next pod is created 2m40s after the last failure
1m1s: tracking finalizers: 0 succeeded and 5 failed pods are counted: the totals are 0 succeeded and 5 failed
3m40s: spec.parallelism: 0 pods are active, 5 are desired: creating 5

pods job/five
----
five-g9wt5: created at 0s, Error
five-4gl77: created at 0s, Error
five-8d4k4: created at 0s, Error
five-jr8jb: created at 0s, Error
five-m9z72: created at 0s, Error
five-xn8tm: created at 3m40s, Pending
five-zz9dw: created at 3m40s, Pending
five-b84pj: created at 3m40s, Pending
five-4vgbs: created at 3m40s, Pending
five-z4k6g: created at 3m40s, Pending

kubectl get events --field-selector reason=FailedScheduling
----
LAST SEEN   TYPE      REASON             OBJECT           MESSAGE
1s          Warning   FailedScheduling   pod/five-4vgbs   0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
1s          Warning   FailedScheduling   pod/five-b84pj   0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
1s          Warning   FailedScheduling   pod/five-xn8tm   0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
1s          Warning   FailedScheduling   pod/five-z4k6g   0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
1s          Warning   FailedScheduling   pod/five-zz9dw   0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.

run 140s
----
6m1s: now

kubectl get pods -l job-name=five
----
NAME         READY   STATUS    RESTARTS   AGE
five-4gl77   0/1     Error     0          6m1s
five-4vgbs   1/1     Running   0          2m21s
five-8d4k4   0/1     Error     0          6m1s
five-b84pj   1/1     Running   0          2m21s
five-g9wt5   0/1     Error     0          6m1s
five-jr8jb   0/1     Error     0          6m1s
five-m9z72   0/1     Error     0          6m1s
five-xn8tm   1/1     Running   0          2m21s
five-z4k6g   1/1     Running   0          2m21s
five-zz9dw   1/1     Running   0          2m21s

# The evicted pods, such as the first pod (pod/1), have the condition
# DisruptionTarget. A podFailurePolicy that ignores this condition would keep them
# from counting toward backoffLimit. See p16-preempted-pods.story.

show pod/1 status.phase status.reason status.conditions
----
status.phase: Failed
status.reason: Evicted
status.conditions:
  - lastProbeTime: null
    lastTransitionTime: "2026-01-01T00:01:00Z"
    message: 'The node was low on resource: memory. '
    observedGeneration: 1
    reason: TerminationByKubelet
    status: "True"
    type: DisruptionTarget
  - lastProbeTime: null
    lastTransitionTime: "2026-01-01T00:01:00Z"
    message: pod sandbox is not ready
    observedGeneration: 1
    reason: PodSandboxNotReady
    status: "False"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2026-01-01T00:01:00Z"
    observedGeneration: 1
    reason: PodFailed
    status: "False"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2026-01-01T00:01:00Z"
    observedGeneration: 1
    reason: PodFailed
    status: "False"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
