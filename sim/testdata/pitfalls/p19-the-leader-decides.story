# A successPolicy can complete a Job as soon as its leader succeeds.
#
# In some distributed workloads, only the leader knows when the work is done
# (kubernetes/kubernetes#117600). This Job's successPolicy requires only index 0
# to succeed. The controller then deletes the pods that are still running, and
# counts them as neither succeeded nor failed.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: simulation
  run:
    indexes:
      0: succeed after 30s
      2: succeed after 10s
      "*": hang
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: simulation}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  successPolicy:
    rules:
    - succeededIndexes: "0"
      succeededCount: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/simulation created

until done events
----
0s: SuccessfulCreate job/simulation: Created pod: simulation-0-ltnhw
0s: SuccessfulCreate job/simulation: Created pod: simulation-1-ltvdv
0s: SuccessfulCreate job/simulation: Created pod: simulation-2-6tkq7
0s: SuccessfulCreate job/simulation: Created pod: simulation-3-d7gdb
0s: Scheduled pod/simulation-0-ltnhw: Successfully assigned default/simulation-0-ltnhw to node-1
0s: Scheduled pod/simulation-1-ltvdv: Successfully assigned default/simulation-1-ltvdv to node-1
0s: Scheduled pod/simulation-2-6tkq7: Successfully assigned default/simulation-2-6tkq7 to node-1
0s: Scheduled pod/simulation-3-d7gdb: Successfully assigned default/simulation-3-d7gdb to node-1
0s: Pulling pod/simulation-0-ltnhw: Pulling image "busybox:1.36"
0s: Pulled pod/simulation-0-ltnhw: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/simulation-0-ltnhw: Container created
0s: Started pod/simulation-0-ltnhw: Container started
0s: Pulling pod/simulation-1-ltvdv: Pulling image "busybox:1.36"
0s: Pulled pod/simulation-1-ltvdv: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/simulation-1-ltvdv: Container created
0s: Started pod/simulation-1-ltvdv: Container started
0s: Pulling pod/simulation-2-6tkq7: Pulling image "busybox:1.36"
0s: Pulled pod/simulation-2-6tkq7: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/simulation-2-6tkq7: Container created
0s: Started pod/simulation-2-6tkq7: Container started
0s: Pulling pod/simulation-3-d7gdb: Pulling image "busybox:1.36"
0s: Pulled pod/simulation-3-d7gdb: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/simulation-3-d7gdb: Container created
0s: Started pod/simulation-3-d7gdb: Container started
31s: SuccessfulDelete job/simulation: Deleted pod: simulation-1-ltvdv
31s: SuccessfulDelete job/simulation: Deleted pod: simulation-3-d7gdb
31s: Killing pod/simulation-1-ltvdv: Stopping container main
31s: Killing pod/simulation-3-d7gdb: Stopping container main
32s: Completed job/simulation: Job completed
32s: now

kubectl get jobs,pods
----
----
NAME                   STATUS     COMPLETIONS   DURATION   AGE
job.batch/simulation   Complete   2/4           32s        32s

NAME                     READY   STATUS      RESTARTS   AGE
pod/simulation-0-ltnhw   0/1     Completed   0          32s
pod/simulation-2-6tkq7   0/1     Completed   0          32s
----
----

# In the message "Matched rules at index 0", 0 is the position of the rule in the
# successPolicy, not a completion index.

status job/simulation
----
completedIndexes: 0,2
completionTime: "2026-01-01T00:00:32Z"
conditions:
- lastProbeTime: "2026-01-01T00:00:31Z"
  lastTransitionTime: "2026-01-01T00:00:31Z"
  message: Matched rules at index 0
  reason: SuccessPolicy
  status: "True"
  type: SuccessCriteriaMet
- lastProbeTime: "2026-01-01T00:00:32Z"
  lastTransitionTime: "2026-01-01T00:00:32Z"
  message: Matched rules at index 0
  reason: SuccessPolicy
  status: "True"
  type: Complete
ready: 0
startTime: "2026-01-01T00:00:00Z"
succeeded: 2
terminating: 0
uncountedTerminatedPods: {}

why job/simulation
----
0s: spec.parallelism: 0 pods are active, 4 are desired: creating 4
11s: tracking finalizers: pod simulation-2-6tkq7 counts as succeeded: the totals are 1 succeeded and 0 failed
31s: spec.successPolicy: rule 0 is met: 2 indexes have succeeded
31s: SuccessCriteriaMet: the Job has succeeded: deleting 2 active pods
31s: tracking finalizers: pod simulation-0-ltnhw counts as succeeded: the totals are 2 succeeded and 0 failed
31s: SuccessCriteriaMet: the Job will complete after 2 terminating pods have ended
