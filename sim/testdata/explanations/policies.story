# The result names the rule of a policy, and the indexes that failed.

cluster names=numbered

do exit 3 after 1s, exit 1 after 1s, exit 42 after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: careful}
spec:
  podFailurePolicy:
    rules:
    - {action: Ignore, onExitCodes: {operator: In, values: [3]}}
    - {action: FailJob, onExitCodes: {operator: In, values: [42]}}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1"}]
----
job.batch/careful created

run
----
33s: now

result
----
Job careful failed after 33s: PodFailurePolicy.
Pod careful-00003 failed: container main exited with code 42. Rule 1 of the podFailurePolicy (FailJob) fails the Job without a retry.
Pod careful-00001 failed: container main exited with code 3. Rule 0 of the podFailurePolicy (Ignore) keeps this from counting as a failure.
Pod careful-00002 failed: container main exited with code 1. No podFailurePolicy rule matches, so this counts as a failure.
The Job controller waited 10s and 20s before the replacement pods (back-off).

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {indexes: {0: succeed after 1m, "*": hang}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: leader}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  successPolicy: {rules: [{succeededIndexes: "0"}]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1"}]
----
job.batch/leader created

run
----
1m2s: now

result
----
Job leader completed after 1m2s, with 1 of 4 completions.
Index 0 succeeded, which meets rule 0 of the successPolicy (succeededIndexes: 0).
The Job controller deleted 3 unfinished pods with their logs.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {indexes: {3: fail after 1s, 7: fail after 1s, "*": succeed after 1s}}
----

job shards indexed completions=10 parallelism=10 indexlimit=1
----
job.batch/shards created

run
----
12s: now

result
----
Job shards failed after 12s: FailedIndexes.
4 pods of indexes 3 and 7 failed: container main exited with code 1.
The Job controller waited 10s before each of the 2 replacement pods (back-off).
Indexes 3 and 7 failed for good (backoffLimitPerIndex: 1); 8 of 10 succeeded.

cluster names=numbered

do fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: batch}
spec:
  completionMode: Indexed
  completions: 10
  parallelism: 3
  backoffLimitPerIndex: 0
  maxFailedIndexes: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1"}]
----
job.batch/batch created

run
----
1s: now

result
----
Job batch failed after 1s: MaxFailedIndexesExceeded.
3 pods of indexes 0-2 failed: container main exited with code 1.
Indexes 0-2 failed for good (backoffLimitPerIndex: 0), which is more than the maxFailedIndexes of 2; 0 of 10 succeeded.

# The rule matches another container than the one that failed first.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: a, run: exit 1 after 5s}
- {container: b, run: exit 2 after 10s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: second}
spec:
  podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [2]}}]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: a, image: "app:1"}, {name: b, image: "app:1"}]
----
job.batch/second created

run

result
----
Job second failed after 11s: PodFailurePolicy.
Pod second-00001 failed: container a exited with code 1. Rule 0 of the podFailurePolicy (FailJob on exit code 2 of container b) fails the Job without a retry.

# One index uses up the backoffLimit of the whole Job.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {indexes: {3: fail after 1s, "*": succeed after 1s}}
----

job one indexed completions=5 parallelism=5 limit=2

run

result
----
Job one failed after 13s: BackoffLimitExceeded.
3 pods of index 3 failed: container main exited with code 1.
The Job controller waited 10s before the replacement pod (back-off).
With 3 failed pods, the Job exceeded its backoffLimit of 2.

# The indexes that are not listed are counted one by one, not by range.

cluster names=numbered

do 50% fail else succeed

job many indexed completions=60 parallelism=60 indexlimit=0

run

result
----
Job many failed after 1s: FailedIndexes.
31 pods failed: container main exited with code 1.
Indexes 0, 4, 5, 11, 13, 16-20, 24 and 20 more failed for good (backoffLimitPerIndex: 0); 29 of 60 succeeded.
