defaults v11
do fail after 1m
apply
apiVersion: batch/v1
kind: Job
metadata: {name: shards}
spec:
  completionMode: Indexed
  completions: 2
  backoffLimitPerIndex: 0
  maxFailedIndexes: 2
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}
----
job.batch/shards created

run
----
2m2s: now

result
----
Job shards failed after 2m2s: FailedIndexes.
2 pods of indexes 0 and 1 failed: container main exited with code 1.
Indexes 0 and 1 failed for good (backoffLimitPerIndex: 0); 0 of 2 succeeded.
