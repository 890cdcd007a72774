# Exit code 0 never matches onExitCodes in a podFailurePolicy, even with NotIn.
#
# This pod fails because it exceeds its own activeDeadlineSeconds, but its program
# handles SIGTERM and exits with 0. The rule says to ignore every exit code except
# 7. However, onExitCodes skips containers that exited with 0, so the rule does
# not match, and the failure counts toward backoffLimit.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {exitCode: 0}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: zero}
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - action: Ignore
      onExitCodes: {operator: NotIn, values: [7]}
  template:
    spec:
      restartPolicy: Never
      activeDeadlineSeconds: 20
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/zero created

until done events
----
0s: SuccessfulCreate job/zero: Created pod: zero-xlj8c
0s: Scheduled pod/zero-xlj8c: Successfully assigned default/zero-xlj8c to node-1
0s: Pulling pod/zero-xlj8c: Pulling image "busybox:1.36"
0s: Pulled pod/zero-xlj8c: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/zero-xlj8c: Container created
0s: Started pod/zero-xlj8c: Container started
20s: DeadlineExceeded pod/zero-xlj8c: Pod was active on the node longer than the specified deadline
20s: Killing pod/zero-xlj8c: Stopping container main
21s: BackoffLimitExceeded job/zero: Job has reached the specified backoff limit
21s: now

containers pod/1
----
main: terminated at 20s, Completed, exit code 0

show job/zero status.failed
----
status.failed: 1
