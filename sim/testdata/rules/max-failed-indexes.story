# maxFailedIndexes stops a Job when too many indexes have failed.
#
# With only backoffLimitPerIndex, a Job runs its remaining indexes however many
# have failed. If the failed indexes exceed maxFailedIndexes, the Job fails
# immediately. Its active pods are deleted, and count as failed.
#
# Here the maximum is 1, and a second index fails at 8s. The controller deletes
# three running pods, so status.failed is 5.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: batch
  run:
    indexes:
      0: fail after 2s
      1: fail after 8s
      "*": succeed after 60s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: batch}
spec:
  completionMode: Indexed
  completions: 10
  parallelism: 4
  backoffLimitPerIndex: 0
  maxFailedIndexes: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/batch created

until done events
----
0s: SuccessfulCreate job/batch: Created pod: batch-0-lwh9p
0s: SuccessfulCreate job/batch: Created pod: batch-1-phvkr
0s: SuccessfulCreate job/batch: Created pod: batch-2-bxtkr
0s: SuccessfulCreate job/batch: Created pod: batch-3-wndz2
0s: Scheduled pod/batch-0-lwh9p: Successfully assigned default/batch-0-lwh9p to node-1
0s: Scheduled pod/batch-1-phvkr: Successfully assigned default/batch-1-phvkr to node-1
0s: Scheduled pod/batch-2-bxtkr: Successfully assigned default/batch-2-bxtkr to node-1
0s: Scheduled pod/batch-3-wndz2: Successfully assigned default/batch-3-wndz2 to node-1
0s: Pulling pod/batch-0-lwh9p: Pulling image "busybox:1.36"
0s: Pulled pod/batch-0-lwh9p: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/batch-0-lwh9p: Container created
0s: Started pod/batch-0-lwh9p: Container started
0s: Pulling pod/batch-1-phvkr: Pulling image "busybox:1.36"
0s: Pulled pod/batch-1-phvkr: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/batch-1-phvkr: Container created
0s: Started pod/batch-1-phvkr: Container started
0s: Pulling pod/batch-2-bxtkr: Pulling image "busybox:1.36"
0s: Pulled pod/batch-2-bxtkr: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/batch-2-bxtkr: Container created
0s: Started pod/batch-2-bxtkr: Container started
0s: Pulling pod/batch-3-wndz2: Pulling image "busybox:1.36"
0s: Pulled pod/batch-3-wndz2: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/batch-3-wndz2: Container created
0s: Started pod/batch-3-wndz2: Container started
2s: SuccessfulCreate job/batch: Created pod: batch-4-dt5b6
2s: Scheduled pod/batch-4-dt5b6: Successfully assigned default/batch-4-dt5b6 to node-1
2s: Pulled pod/batch-4-dt5b6: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2s: Created pod/batch-4-dt5b6: Container created
2s: Started pod/batch-4-dt5b6: Container started
9s: SuccessfulDelete job/batch: Deleted pod: batch-2-bxtkr
9s: SuccessfulDelete job/batch: Deleted pod: batch-3-wndz2
9s: SuccessfulDelete job/batch: Deleted pod: batch-4-dt5b6
9s: Killing pod/batch-2-bxtkr: Stopping container main
9s: Killing pod/batch-3-wndz2: Stopping container main
9s: Killing pod/batch-4-dt5b6: Stopping container main
10s: MaxFailedIndexesExceeded job/batch: Job has exceeded the specified maximal number of failed indexes
10s: now

status job/batch
----
conditions:
- lastProbeTime: "2026-01-01T00:00:09Z"
  lastTransitionTime: "2026-01-01T00:00:09Z"
  message: Job has exceeded the specified maximal number of failed indexes
  reason: MaxFailedIndexesExceeded
  status: "True"
  type: FailureTarget
- lastProbeTime: "2026-01-01T00:00:10Z"
  lastTransitionTime: "2026-01-01T00:00:10Z"
  message: Job has exceeded the specified maximal number of failed indexes
  reason: MaxFailedIndexesExceeded
  status: "True"
  type: Failed
failed: 5
failedIndexes: 0,1
ready: 0
startTime: "2026-01-01T00:00:00Z"
terminating: 0
uncountedTerminatedPods: {}
