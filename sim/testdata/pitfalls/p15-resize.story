# A Job is to have more, or fewer, completions.
#
# kubernetes/kubernetes#114862: completions is a field that cannot change. An
# Indexed Job is the exception (KEP-3715): its completions may change together with
# its parallelism, to the same number, and its controller then makes the indexes
# that are missing, or deletes the pods of those beyond the end.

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

# A Job without indexes keeps the completions that it has.

edit job/plain
spec: {completions: 3, parallelism: 3}
----
The Job "plain" is invalid: spec.completions: Invalid value: 3: field is immutable

# So does an Indexed Job whose parallelism stays behind.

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

# And down again. The pods of the indexes 2 and 3 are deleted, and do not count.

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
