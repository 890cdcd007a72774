# A deadline in the pod template lets a Job retry a pod that hangs.
#
# A program that hangs neither succeeds nor fails, so its Job waits forever. The
# Job's activeDeadlineSeconds would fail the whole Job, so users have asked for a
# time limit per pod (kubernetes/kubernetes#95431).
#
# spec.template.spec.activeDeadlineSeconds is such a limit. The kubelet enforces
# it, not the Job controller (active_deadline.go). The pod fails with the reason
# DeadlineExceeded, and the Job counts and replaces it like any other failed pod.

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

# In the Job "strict", the first two pods hang and are stopped after 30s each. The
# third pod succeeds. The Job "patient" has no deadline, and still hangs after a
# day.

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

# "pod/2" means the second pod in the cluster, which is the first pod of "strict".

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

# "unused" prints nothing, so every outcome in the Workload was used.

unused
----
