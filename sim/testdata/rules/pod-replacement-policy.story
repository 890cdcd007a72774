# podReplacementPolicy decides when a terminating pod is replaced.
#
# With TerminatingOrFailed, a terminating pod counts as failed immediately, so its
# replacement can start while it is still running. This is the default for a Job
# without a podFailurePolicy. With Failed, the Job waits until the pod has
# terminated, so that the two pods do not overlap (KEP-3939). status.terminating
# counts the pods that are being deleted and have not finished yet.
#
# Here both Jobs' pods are deleted at 10s, and take 20s to stop.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: {do: hang, onTerm: {after: 20s, exitCode: 143}}}
    - {attempts: 2-, run: succeed after 30s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: eager}
spec:
  podReplacementPolicy: TerminatingOrFailed
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: patient}
spec:
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/eager created
job.batch/patient created

run 10s
----
10s: now

kubectl delete pods --all
----
pod "eager-w8smm" deleted from default namespace
pod "patient-2dnzw" deleted from default namespace

run 15s events
----
10s: Killing pod/eager-w8smm: Stopping container main
10s: Killing pod/patient-2dnzw: Stopping container main
20s: SuccessfulCreate job/eager: Created pod: eager-zm98q
20s: Scheduled pod/eager-zm98q: Successfully assigned default/eager-zm98q to node-1
20s: Pulled pod/eager-zm98q: Container image "busybox:1.36" already present on machine and can be accessed by the pod
20s: Created pod/eager-zm98q: Container created
20s: Started pod/eager-zm98q: Container started
25s: now

# At 25s, both pods are still terminating. The Job "eager" already has a
# replacement, but "patient" does not.

kubectl get jobs,pods
----
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/eager     Running   0/1           25s        25s
job.batch/patient   Running   0/1           25s        25s

NAME                READY   STATUS        RESTARTS   AGE
pod/eager-w8smm     1/1     Terminating   0          25s
pod/eager-zm98q     1/1     Running       0          5s
pod/patient-2dnzw   1/1     Terminating   0          25s
----
----

show job/eager status.active status.failed status.terminating status.ready
----
status.active: 1
status.failed: 1
status.terminating: 1
status.ready: 1

show job/patient status.active status.failed status.terminating status.ready
----
status.active: none
status.failed: none
status.terminating: 1
status.ready: 0

run events
----
40s: SuccessfulCreate job/patient: Created pod: patient-f2dqq
40s: Scheduled pod/patient-f2dqq: Successfully assigned default/patient-f2dqq to node-1
40s: Pulled pod/patient-f2dqq: Container image "busybox:1.36" already present on machine and can be accessed by the pod
40s: Created pod/patient-f2dqq: Container created
40s: Started pod/patient-f2dqq: Container started
51s: Completed job/eager: Job completed
1m11s: Completed job/patient: Job completed
1m11s: now

why job/eager
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
11s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
11s: tracking finalizers: pod eager-w8smm counts as failed: the totals are 0 succeeded and 1 failed
20s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
51s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
51s: tracking finalizers: pod eager-zm98q counts as succeeded: the totals are 1 succeeded and 1 failed

why job/patient
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
11s: spec.podReplacementPolicy: 1 terminating pod is replaced when it has ended
31s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
31s: tracking finalizers: pod patient-2dnzw counts as failed: the totals are 0 succeeded and 1 failed
40s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m11s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
1m11s: tracking finalizers: pod patient-f2dqq counts as succeeded: the totals are 1 succeeded and 1 failed

# A program that does not exit after SIGTERM is killed at the end of its grace
# period, which is 30s by default and 60s here. With the policy Failed, the Job
# waits for that. The pod is killed at 1m10s, and replaced after the 10s back-off.

cluster

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: {do: hang, onTerm: {after: 1h}}}
    - {attempts: 2-, run: succeed after 5s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: patient}
spec:
  podReplacementPolicy: Failed
  template:
    spec:
      terminationGracePeriodSeconds: 60
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/patient created

run 10s
----
10s: now

kubectl delete pods --all
----
pod "patient-2dnzw" deleted from default namespace

run events
----
10s: Killing pod/patient-2dnzw: Stopping container main
1m20s: SuccessfulCreate job/patient: Created pod: patient-f2dqq
1m20s: Scheduled pod/patient-f2dqq: Successfully assigned default/patient-f2dqq to node-1
1m20s: Pulled pod/patient-f2dqq: Container image "busybox:1.36" already present on machine and can be accessed by the pod
1m20s: Created pod/patient-f2dqq: Container created
1m20s: Started pod/patient-f2dqq: Container started
1m26s: Completed job/patient: Job completed
1m26s: now

pods
----
patient-f2dqq: created at 1m20s, Completed

status job/patient
----
completionTime: "2026-01-01T00:01:26Z"
conditions:
- lastProbeTime: "2026-01-01T00:01:26Z"
  lastTransitionTime: "2026-01-01T00:01:26Z"
  message: Reached expected number of succeeded pods
  reason: CompletionsReached
  status: "True"
  type: SuccessCriteriaMet
- lastProbeTime: "2026-01-01T00:01:26Z"
  lastTransitionTime: "2026-01-01T00:01:26Z"
  message: Reached expected number of succeeded pods
  reason: CompletionsReached
  status: "True"
  type: Complete
failed: 1
ready: 0
startTime: "2026-01-01T00:00:00Z"
succeeded: 1
terminating: 0
uncountedTerminatedPods: {}
