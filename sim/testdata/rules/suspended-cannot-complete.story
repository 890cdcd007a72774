# A Job whose last pod succeeds during a suspension cannot complete until resumed.
#
# Here a user deletes the pod, and suspends the Job while the pod is terminating.
# The program finishes its work after SIGTERM and exits with 0. With
# podReplacementPolicy Failed, the pod counts as succeeded, so the Job has the one
# success that it needs.
#
# However, suspending the Job cleared its start time, and the API server rejects a
# finished Job without a start time (RejectFinishedJobWithoutStartTime). The
# controller retries the status update, with a back-off of up to one minute, until
# the Job is resumed.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {after: 5s, exitCode: 0}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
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
pi     Suspended   1/1                      5m8s

why job/pi
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
7s: spec.podReplacementPolicy: 1 terminating pod is replaced when it has ended
8s: spec.suspend: the Job is suspended: no pod is created
12s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
12s: tracking finalizers: pod pi-cwk8l counts as succeeded: the totals are 1 succeeded and 0 failed
12s: status validation: the API server refused the status, and the controller will retry: status.startTime: Required value: startTime is required for finished job; a known bug in Kubernetes keeps a suspended Job from finishing

edit job/pi
spec: {suspend: false}
----
job.batch/pi edited

run 2m events
----
5m8s: Completed job/pi: Job completed
7m8s: now

kubectl get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
pi     Complete   1/1           0s         7m8s
