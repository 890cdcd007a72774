# A podFailurePolicy can handle each exit code differently.
#
# For each failed pod, the first matching rule applies. Here exit code 42 stands
# for a bug that no retry can fix, so it fails the Job immediately. Exit code 3
# stands for a busy server, so it is ignored. Any other failure counts toward
# backoffLimit as usual. The three pods exit with 3, 1 and 42.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {sequence: [exit 3 after 1s, exit 1 after 1s, exit 42 after 1s]}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: careful}
spec:
  backoffLimit: 6
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes: {containerName: main, operator: In, values: [42]}
    - action: Ignore
      onExitCodes: {operator: In, values: [3]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/careful created

until done events
----
0s: SuccessfulCreate job/careful: Created pod: careful-c9hx9
0s: Scheduled pod/careful-c9hx9: Successfully assigned default/careful-c9hx9 to node-1
0s: Pulling pod/careful-c9hx9: Pulling image "busybox:1.36"
0s: Pulled pod/careful-c9hx9: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/careful-c9hx9: Container created
0s: Started pod/careful-c9hx9: Container started
11s: SuccessfulCreate job/careful: Created pod: careful-hjlwv
11s: Scheduled pod/careful-hjlwv: Successfully assigned default/careful-hjlwv to node-1
11s: Pulled pod/careful-hjlwv: Container image "busybox:1.36" already present on machine and can be accessed by the pod
11s: Created pod/careful-hjlwv: Container created
11s: Started pod/careful-hjlwv: Container started
32s: SuccessfulCreate job/careful: Created pod: careful-ts5zj
32s: Scheduled pod/careful-ts5zj: Successfully assigned default/careful-ts5zj to node-1
32s: Pulled pod/careful-ts5zj: Container image "busybox:1.36" already present on machine and can be accessed by the pod
32s: Created pod/careful-ts5zj: Container created
32s: Started pod/careful-ts5zj: Container started
33s: PodFailurePolicy job/careful: Container main for pod default/careful-ts5zj failed with exit code 42 matching FailJob rule at index 0
33s: now

# status.failed is 2, because the first failure was ignored. That failure still
# counted toward the back-off, which was 10s and then 20s.

pods job/careful
----
careful-c9hx9: created at 0s, Error
careful-hjlwv: created at 11s, Error
careful-ts5zj: created at 32s, Error

show job/careful status.failed
----
status.failed: 2

why job/careful
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
1s: spec.podFailurePolicy: 1 failed pod is ignored by a rule: no failure is counted
11s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
12s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
12s: tracking finalizers: pod careful-hjlwv counts as failed: the totals are 0 succeeded and 1 failed
32s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
33s: spec.podFailurePolicy: Container main for pod default/careful-ts5zj failed with exit code 42 matching FailJob rule at index 0
33s: tracking finalizers: pod careful-ts5zj counts as failed: the totals are 0 succeeded and 2 failed
