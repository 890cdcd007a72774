# An ignored failure counts toward an index's back-off, but not toward its limit.
#
# Two pod annotations record the earlier failures of the pod's index: how many
# were counted, and how many the podFailurePolicy ignored. backoffLimitPerIndex
# uses only the first number. The back-off uses the sum of both
# (getIndexAbsoluteFailureCount).
#
# Here the pods exit with 3, 1, 3 and 1, and exit code 3 is ignored. The back-off
# doubles after every pod, but only the fourth pod exceeds the limit of one
# failure.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {sequence: [exit 3 after 1s, exit 1 after 1s, exit 3 after 1s, exit 1 after 1s]}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: parts}
spec:
  completionMode: Indexed
  completions: 1
  backoffLimitPerIndex: 1
  podFailurePolicy:
    rules:
    - action: Ignore
      onExitCodes: {operator: In, values: [3]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/parts created

until done
----
1m14s: now

pods job/parts
----
parts-0-8x8z5: created at 0s, Error
parts-0-z7wqz: created at 11s, Error
parts-0-v2zss: created at 32s, Error
parts-0-rh4hc: created at 1m13s, Error

# "pod/1" to "pod/4" are these pods, in order of creation.

show pod/1 metadata.annotations
----
metadata.annotations:
  batch.kubernetes.io/job-completion-index: "0"
  batch.kubernetes.io/job-index-failure-count: "0"

show pod/2 metadata.annotations
----
metadata.annotations:
  batch.kubernetes.io/job-completion-index: "0"
  batch.kubernetes.io/job-index-failure-count: "0"
  batch.kubernetes.io/job-index-ignored-failure-count: "1"

show pod/3 metadata.annotations
----
metadata.annotations:
  batch.kubernetes.io/job-completion-index: "0"
  batch.kubernetes.io/job-index-failure-count: "1"
  batch.kubernetes.io/job-index-ignored-failure-count: "1"

show pod/4 metadata.annotations
----
metadata.annotations:
  batch.kubernetes.io/job-completion-index: "0"
  batch.kubernetes.io/job-index-failure-count: "1"
  batch.kubernetes.io/job-index-ignored-failure-count: "2"

show job/parts status.failedIndexes status.failed
----
status.failedIndexes: 0
status.failed: 2
