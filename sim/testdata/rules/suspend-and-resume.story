# Suspending a Job deletes its active pods and resets its deadline.
#
# The controller removes the pods' finalizers before it deletes them, so they
# count as neither failed nor succeeded (deleteJobPods). Earlier successes and
# failures still count.
#
# Since Kubernetes 1.36, suspending a Job clears status.startTime. Resuming the
# Job sets a new start time, so activeDeadlineSeconds limits only how long the Job
# is continuously active (syncJob).

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: succeed after 30s}
    - {attempts: 2-, run: succeed after 60s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: nightly}
spec:
  completions: 3
  parallelism: 2
  activeDeadlineSeconds: 100
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/nightly created

run 40s
----
40s: now

kubectl get jobs,pods
----
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/nightly   Running   1/3           40s        40s

NAME                READY   STATUS      RESTARTS   AGE
pod/nightly-dxbkj   1/1     Running     0          9s
pod/nightly-qgfdr   0/1     Completed   0          40s
pod/nightly-sgmj4   1/1     Running     0          40s
----
----

# At 40s one pod has succeeded and two are running.

edit job/nightly
spec: {suspend: true}
----
job.batch/nightly edited

run 10m events
----
40s: SuccessfulDelete job/nightly: Deleted pod: nightly-dxbkj
40s: SuccessfulDelete job/nightly: Deleted pod: nightly-sgmj4
40s: Suspended job/nightly: Job suspended
40s: Killing pod/nightly-dxbkj: Stopping container main
40s: Killing pod/nightly-sgmj4: Stopping container main
10m40s: now

kubectl get jobs,pods
----
----
NAME                STATUS      COMPLETIONS   DURATION   AGE
job.batch/nightly   Suspended   1/3                      10m

NAME                READY   STATUS      RESTARTS   AGE
pod/nightly-qgfdr   0/1     Completed   0          10m
----
----

status job/nightly
----
conditions:
- lastProbeTime: "2026-01-01T00:00:40Z"
  lastTransitionTime: "2026-01-01T00:00:40Z"
  message: Job suspended
  reason: JobSuspended
  status: "True"
  type: Suspended
ready: 0
succeeded: 1
terminating: 0
uncountedTerminatedPods: {}

# The Job is resumed ten minutes later. Its deadline of 100s starts over, so it
# has time to complete.

edit job/nightly
spec: {suspend: false}
----
job.batch/nightly edited

run events
----
10m40s: SuccessfulCreate job/nightly: Created pod: nightly-klfxk
10m40s: SuccessfulCreate job/nightly: Created pod: nightly-v5sgd
10m40s: Resumed job/nightly: Job resumed
10m40s: Scheduled pod/nightly-klfxk: Successfully assigned default/nightly-klfxk to node-1
10m40s: Scheduled pod/nightly-v5sgd: Successfully assigned default/nightly-v5sgd to node-1
10m40s: Pulled pod/nightly-klfxk: Container image "busybox:1.36" already present on machine and can be accessed by the pod
10m40s: Created pod/nightly-klfxk: Container created
10m40s: Started pod/nightly-klfxk: Container started
10m40s: Pulled pod/nightly-v5sgd: Container image "busybox:1.36" already present on machine and can be accessed by the pod
10m40s: Created pod/nightly-v5sgd: Container created
10m40s: Started pod/nightly-v5sgd: Container started
11m41s: Completed job/nightly: Job completed
11m41s: now

kubectl get jobs,pods
----
----
NAME                STATUS     COMPLETIONS   DURATION   AGE
job.batch/nightly   Complete   3/3           61s        11m

NAME                READY   STATUS      RESTARTS   AGE
pod/nightly-klfxk   0/1     Completed   0          61s
pod/nightly-qgfdr   0/1     Completed   0          11m
pod/nightly-v5sgd   0/1     Completed   0          61s
----
----

status job/nightly
----
completionTime: "2026-01-01T00:11:41Z"
conditions:
- lastProbeTime: "2026-01-01T00:10:40Z"
  lastTransitionTime: "2026-01-01T00:10:40Z"
  message: Job resumed
  reason: JobResumed
  status: "False"
  type: Suspended
- lastProbeTime: "2026-01-01T00:11:41Z"
  lastTransitionTime: "2026-01-01T00:11:41Z"
  message: Reached expected number of succeeded pods
  reason: CompletionsReached
  status: "True"
  type: SuccessCriteriaMet
- lastProbeTime: "2026-01-01T00:11:41Z"
  lastTransitionTime: "2026-01-01T00:11:41Z"
  message: Reached expected number of succeeded pods
  reason: CompletionsReached
  status: "True"
  type: Complete
ready: 0
startTime: "2026-01-01T00:10:40Z"
succeeded: 3
terminating: 0
uncountedTerminatedPods: {}

why job/nightly
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
31s: spec.parallelism: 1 pod is active, 2 are desired: creating 1
31s: tracking finalizers: pod nightly-qgfdr counts as succeeded: the totals are 1 succeeded and 0 failed
40s: spec.suspend: the Job is suspended: deleting 2 active pods
41s: spec.suspend: the Job is suspended: no pod is created
10m40s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11m41s: spec.completions: 3 successes of 3 required, and no pod is active, so the Job has succeeded
11m41s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 3 succeeded and 0 failed
