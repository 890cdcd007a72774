# Only an Indexed Job can change its completions.
#
# spec.completions is normally immutable (kubernetes/kubernetes#114862). In an
# Indexed Job, you can change it if you also set parallelism to the same number
# (KEP-3715). The controller then creates pods for the new indexes, or deletes the
# active pods of the removed indexes.

do succeed after 60s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: elastic}
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: plain}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/elastic created
job.batch/plain created

run 10s
----
10s: now

# The API server rejects the change for a NonIndexed Job.

edit job/plain
spec: {completions: 3, parallelism: 3}
----
The Job "plain" is invalid: spec.completions: Invalid value: 3: field is immutable

# For an Indexed Job, it rejects a change of completions alone, but accepts a
# change of both fields.

edit job/elastic
spec: {completions: 4}
----
The Job "elastic" is invalid: spec.completions: Invalid value: 4: can only be modified in tandem with spec.parallelism

edit job/elastic
spec: {completions: 4, parallelism: 4}
----
job.batch/elastic edited

run 1s events
----
10s: SuccessfulCreate job/elastic: Created pod: elastic-2-s5bt9
10s: SuccessfulCreate job/elastic: Created pod: elastic-3-bgkkc
10s: Scheduled pod/elastic-2-s5bt9: Successfully assigned default/elastic-2-s5bt9 to node-1
10s: Scheduled pod/elastic-3-bgkkc: Successfully assigned default/elastic-3-bgkkc to node-1
10s: Pulled pod/elastic-2-s5bt9: Container image "busybox:1.36" already present on machine and can be accessed by the pod
10s: Created pod/elastic-2-s5bt9: Container created
10s: Started pod/elastic-2-s5bt9: Container started
10s: Pulled pod/elastic-3-bgkkc: Container image "busybox:1.36" already present on machine and can be accessed by the pod
10s: Created pod/elastic-3-bgkkc: Container created
10s: Started pod/elastic-3-bgkkc: Container started
11s: now

# Scale the Job back down. The pods of indexes 2 and 3 are deleted, and do not
# count as failed.

edit job/elastic
spec: {completions: 2, parallelism: 2}
----
job.batch/elastic edited

run 1s events
----
11s: SuccessfulDelete job/elastic: Deleted pod: elastic-2-s5bt9
11s: SuccessfulDelete job/elastic: Deleted pod: elastic-3-bgkkc
11s: Killing pod/elastic-2-s5bt9: Stopping container main
11s: Killing pod/elastic-3-bgkkc: Stopping container main
12s: now

until done
----
1m1s: now

kubectl get job elastic
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
elastic   Complete   2/2           61s        61s

show job/elastic status.completedIndexes status.succeeded status.failed
----
status.completedIndexes: 0,1
status.succeeded: 2
status.failed: none
