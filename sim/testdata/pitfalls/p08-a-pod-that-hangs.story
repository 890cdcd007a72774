# A pod that hangs.
#
# kubernetes/kubernetes#95431: a program that hangs neither succeeds nor fails, so
# the Job waits for ever; and activeDeadlineSeconds of the Job ends the whole
# Job, not the one attempt. People ask for a time limit for each pod.
#
# There is one: spec.template.spec.activeDeadlineSeconds. It is a field of the pod,
# and the kubelet keeps it, not the job controller (active_deadline.go). The pod
# fails with reason DeadlineExceeded, counts as a failure like any other, and is
# replaced.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {job: patient, run: hang}
- {job: strict, run: "hang, hang, succeed after 5s"}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: patient}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: strict}
spec:
  template:
    spec:
      activeDeadlineSeconds: 30
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/patient created
job.batch/strict created

# The first two attempts hang and are ended after 30 s each. The third comes back.

run 24h
----
24h0m0s: now

pods job/strict
----
strict-7gkjd: created at 0s, Error
strict-hl4wf: created at 40s, Error
strict-796tk: created at 1m30s, Completed

why job/strict
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
31s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
31s: tracking finalizers: pod strict-7gkjd counts as failed: the totals are 0 succeeded and 1 failed
40s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m11s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
1m11s: tracking finalizers: pod strict-hl4wf counts as failed: the totals are 0 succeeded and 2 failed
1m30s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m36s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
1m36s: tracking finalizers: pod strict-796tk counts as succeeded: the totals are 1 succeeded and 2 failed

why pod/2
----
30s: spec.activeDeadlineSeconds: the pod was active for 30s, and its deadline is 30s

show pod/2 status.phase status.reason status.message
----
status.phase: Failed
status.reason: DeadlineExceeded
status.message: Pod was active on the node longer than the specified deadline

kubectl get jobs,pods
----
----
NAME                STATUS     COMPLETIONS   DURATION   AGE
job.batch/patient   Running    0/1           24h        24h
job.batch/strict    Complete   1/1           96s        24h

NAME                READY   STATUS      RESTARTS   AGE
pod/patient-2dnzw   1/1     Running     0          24h
pod/strict-796tk    0/1     Completed   0          23h
pod/strict-7gkjd    0/1     Error       0          24h
pod/strict-hl4wf    0/1     Error       0          23h
----
----

unused
----
