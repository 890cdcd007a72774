# A suspended Job cannot become Failed until it is resumed.
#
# Two rules of Kubernetes conflict here. Suspending a Job clears its start time
# (syncJob), but the API server rejects a finished Job without a start time
# (RejectFinishedJobWithoutStartTime).
#
# A user deletes the pod, and suspends the Job while the pod is terminating. The
# pod then fails, which exceeds the backoffLimit of 0. The Job gets FailureTarget,
# but the update that adds Failed is rejected. The controller retries, with a
# back-off of up to one minute, until the Job is resumed.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {after: 5s, exitCode: 1}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  backoffLimit: 0
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/pi created

run 6s
----
6s: now

kubectl delete pod pi-cwk8l
----
pod "pi-cwk8l" deleted from default namespace

run 2s
----
8s: now

edit job/pi
spec: {suspend: true}
----
job.batch/pi edited

run 5m events
----
8s: Suspended job/pi: Job suspended
5m8s: now

kubectl get jobs
----
NAME   STATUS      COMPLETIONS   DURATION   AGE
pi     Suspended   0/1                      5m8s

show job/pi status
----
status:
  conditions:
  - lastProbeTime: "2026-01-01T00:00:08Z"
    lastTransitionTime: "2026-01-01T00:00:08Z"
    message: Job suspended
    reason: JobSuspended
    status: "True"
    type: Suspended
  - lastProbeTime: "2026-01-01T00:00:12Z"
    lastTransitionTime: "2026-01-01T00:00:12Z"
    message: Job has reached the specified backoff limit
    reason: BackoffLimitExceeded
    status: "True"
    type: FailureTarget
  failed: 1
  ready: 0
  terminating: 0
  uncountedTerminatedPods: {}

why job/pi
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
7s: spec.podReplacementPolicy: 1 terminating pod is replaced when it has ended
8s: spec.suspend: the Job is suspended: no pod is created
12s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
12s: tracking finalizers: pod pi-cwk8l counts as failed: the totals are 0 succeeded and 1 failed
12s: status validation: the API server refused the status, and the controller will retry: status.startTime: Required value: startTime is required for finished job; a known bug in Kubernetes keeps a suspended Job from finishing

edit job/pi
spec: {suspend: false}
----
job.batch/pi edited

run 2m events
----
5m8s: BackoffLimitExceeded job/pi: Job has reached the specified backoff limit
7m8s: now

kubectl get jobs
----
NAME   STATUS   COMPLETIONS   DURATION   AGE
pi     Failed   0/1           2m         7m8s
