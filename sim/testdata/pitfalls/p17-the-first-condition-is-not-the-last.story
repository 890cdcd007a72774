# A finished Job's first condition is not Complete or Failed.
#
# A Job used to become Complete or Failed while its pods were still terminating,
# so other controllers started new work too early (kubernetes/kubernetes#123775).
# Since Kubernetes 1.31, a Job finishes in two steps. It gets SuccessCriteriaMet
# or FailureTarget when its outcome is decided. It gets Complete or Failed when
# all its pods have terminated (enactJobFinished, KEP-3939). A program that checks
# only conditions[0] will therefore miss Complete and Failed.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: fails
  run:
    attempts:
    - {attempts: 1, run: fail after 5s}
    - {attempts: 2-, run: {do: hang, onTerm: {after: 20s}}}
- job: succeeds
  run:
    attempts:
    - {attempts: 1, run: {do: hang, onTerm: {after: 25s, exitCode: 143}}}
    - {attempts: 2-, run: succeed after 5s}
----

# The first pod fails at 5s, which exceeds the backoffLimit of 0. At 6s, the Job
# gets FailureTarget and deletes the second pod, which takes 20s to stop. The Job
# gets Failed at 27s, one second after that pod has stopped.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: fails}
spec:
  backoffLimit: 0
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/fails created

run 10s
----
10s: now

kubectl get jobs,pods
----
----
NAME              STATUS          COMPLETIONS   DURATION   AGE
job.batch/fails   FailureTarget   0/2           10s        10s

NAME              READY   STATUS        RESTARTS   AGE
pod/fails-46pp8   1/1     Terminating   0          10s
pod/fails-rjkdq   0/1     Error         0          10s
----
----

status job/fails
----
conditions:
- lastProbeTime: "2026-01-01T00:00:06Z"
  lastTransitionTime: "2026-01-01T00:00:06Z"
  message: Job has reached the specified backoff limit
  reason: BackoffLimitExceeded
  status: "True"
  type: FailureTarget
failed: 2
ready: 0
startTime: "2026-01-01T00:00:00Z"
terminating: 1
uncountedTerminatedPods: {}

run events
----
27s: BackoffLimitExceeded job/fails: Job has reached the specified backoff limit
27s: now

status job/fails
----
conditions:
- lastProbeTime: "2026-01-01T00:00:06Z"
  lastTransitionTime: "2026-01-01T00:00:06Z"
  message: Job has reached the specified backoff limit
  reason: BackoffLimitExceeded
  status: "True"
  type: FailureTarget
- lastProbeTime: "2026-01-01T00:00:27Z"
  lastTransitionTime: "2026-01-01T00:00:27Z"
  message: Job has reached the specified backoff limit
  reason: BackoffLimitExceeded
  status: "True"
  type: Failed
failed: 2
ready: 0
startTime: "2026-01-01T00:00:00Z"
terminating: 0
uncountedTerminatedPods: {}

why job/fails
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
6s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
6s: FailureTarget: the Job fails: deleting 1 active pod
6s: tracking finalizers: 0 succeeded and 2 failed pods are counted: the totals are 0 succeeded and 2 failed
6s: FailureTarget: the Job will fail after 1 terminating pod has ended

# A successful Job also waits for terminating pods. At 27s, a user deletes this
# Job's first pod, which counts as failed immediately but takes 25s to stop. Its
# replacement starts after the 10s back-off, and succeeds 5s later. The Job gets
# SuccessCriteriaMet at 43s, and Complete at 53s, after the first pod has stopped.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: succeeds}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/succeeds created

run 0s
----
27s: now

kubectl delete pod -l job-name=succeeds
----
pod "succeeds-gh2sn" deleted from default namespace

run events
----
27s: Killing pod/succeeds-gh2sn: Stopping container main
37s: SuccessfulCreate job/succeeds: Created pod: succeeds-25bjm
37s: Scheduled pod/succeeds-25bjm: Successfully assigned default/succeeds-25bjm to node-1
37s: Pulled pod/succeeds-25bjm: Container image "busybox:1.36" already present on machine and can be accessed by the pod
37s: Created pod/succeeds-25bjm: Container created
37s: Started pod/succeeds-25bjm: Container started
53s: Completed job/succeeds: Job completed
53s: now

why job/succeeds
----
27s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
28s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
28s: tracking finalizers: pod succeeds-gh2sn counts as failed: the totals are 0 succeeded and 1 failed
37s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
43s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
43s: tracking finalizers: pod succeeds-25bjm counts as succeeded: the totals are 1 succeeded and 1 failed
43s: SuccessCriteriaMet: the Job will complete after 1 terminating pod has ended

show job/succeeds status.completionTime status.conditions
----
status.completionTime: 2026-01-01T00:00:53Z
status.conditions:
  - lastProbeTime: "2026-01-01T00:00:43Z"
    lastTransitionTime: "2026-01-01T00:00:43Z"
    message: Reached expected number of succeeded pods
    reason: CompletionsReached
    status: "True"
    type: SuccessCriteriaMet
  - lastProbeTime: "2026-01-01T00:00:53Z"
    lastTransitionTime: "2026-01-01T00:00:53Z"
    message: Reached expected number of succeeded pods
    reason: CompletionsReached
    status: "True"
    type: Complete
