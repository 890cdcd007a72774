# The action FailIndex fails one index without retrying it.
#
# This podFailurePolicy action requires backoffLimitPerIndex. Here index 1 exits
# with 42, which matches the rule, so it is not retried. Index 0 exits with 1, so
# it gets the two retries that the limit allows. Index 2 succeeds.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: parts
  run:
    indexes:
      0: fail after 1s
      1: exit 42 after 1s
      "*": succeed after 1s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: parts}
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
    - action: FailIndex
      onExitCodes: {operator: In, values: [42]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/parts created

until done
----
33s: now

pods job/parts
----
parts-0-8x8z5: created at 0s, Error
parts-1-5xkh7: created at 0s, Error
parts-2-vnv2h: created at 0s, Completed
parts-0-z7wqz: created at 11s, Error
parts-0-v2zss: created at 32s, Error

# A label gives each pod's index, and an annotation says how often that index had
# failed before. The fifth pod, pod/5, follows two failures of index 0.

kubectl get pods -L batch.kubernetes.io/job-completion-index
----
NAME            READY   STATUS      RESTARTS   AGE   JOB-COMPLETION-INDEX
parts-0-8x8z5   0/1     Error       0          33s   0
parts-0-v2zss   0/1     Error       0          1s    0
parts-0-z7wqz   0/1     Error       0          22s   0
parts-1-5xkh7   0/1     Error       0          33s   1
parts-2-vnv2h   0/1     Completed   0          33s   2

show pod/5 metadata.annotations
----
metadata.annotations:
  batch.kubernetes.io/job-completion-index: "0"
  batch.kubernetes.io/job-index-failure-count: "2"

show job/parts status.completedIndexes status.failedIndexes status.conditions
----
status.completedIndexes: 2
status.failedIndexes: 0,1
status.conditions:
  - lastProbeTime: "2026-01-01T00:00:33Z"
    lastTransitionTime: "2026-01-01T00:00:33Z"
    message: Job has failed indexes
    reason: FailedIndexes
    status: "True"
    type: FailureTarget
  - lastProbeTime: "2026-01-01T00:00:33Z"
    lastTransitionTime: "2026-01-01T00:00:33Z"
    message: Job has failed indexes
    reason: FailedIndexes
    status: "True"
    type: Failed
