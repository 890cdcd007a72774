# With restartPolicy Never, a failed pod is replaced by a new pod.
#
# The failed pod stays in phase Failed. The Job controller creates another pod
# from the template, with a new name and a new UID.
#
# The controller waits before it creates the replacement. This back-off is 10s
# after the first failure, and doubles with each consecutive failure, up to ten
# minutes (DefaultJobPodFailureBackOff). It counts from when the failed pod
# finished, not from when the controller saw the failure.

do fail after 3s saying "cannot reach the database", succeed after 3s saying "migrated"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  template:
    metadata: {labels: {app: migrate}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: example.com/migrate:2}]
----
job.batch/migrate created

run events
----
0s: SuccessfulCreate job/migrate: Created pod: migrate-zgkv8
0s: Scheduled pod/migrate-zgkv8: Successfully assigned default/migrate-zgkv8 to node-1
0s: Pulling pod/migrate-zgkv8: Pulling image "example.com/migrate:2"
0s: Pulled pod/migrate-zgkv8: Successfully pulled image "example.com/migrate:2" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/migrate-zgkv8: Container created
0s: Started pod/migrate-zgkv8: Container started
13s: SuccessfulCreate job/migrate: Created pod: migrate-k6sb8
13s: Scheduled pod/migrate-k6sb8: Successfully assigned default/migrate-k6sb8 to node-1
13s: Pulled pod/migrate-k6sb8: Container image "example.com/migrate:2" already present on machine and can be accessed by the pod
13s: Created pod/migrate-k6sb8: Container created
13s: Started pod/migrate-k6sb8: Container started
17s: Completed job/migrate: Job completed
17s: now

pods
----
migrate-zgkv8: created at 0s, Error
migrate-k6sb8: created at 13s, Completed

kubectl get jobs
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
migrate   Complete   1/1           17s        17s

# The first pod failed at 3s, so the second pod was created at 13s. "why" lists
# the controller's decisions.

why job/migrate
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
4s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
4s: tracking finalizers: pod migrate-zgkv8 counts as failed: the totals are 0 succeeded and 1 failed
13s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
17s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
17s: tracking finalizers: pod migrate-k6sb8 counts as succeeded: the totals are 1 succeeded and 1 failed

# Both pods have the same labels, because they come from the same template. Each
# pod has its own log.

kubectl get pods --show-labels
----
NAME            READY   STATUS      RESTARTS   AGE   LABELS
migrate-k6sb8   0/1     Completed   0          4s    app=migrate,batch.kubernetes.io/controller-uid=1286e790-2693-434d-a07c-55c06d309caf,batch.kubernetes.io/job-name=migrate,controller-uid=1286e790-2693-434d-a07c-55c06d309caf,job-name=migrate
migrate-zgkv8   0/1     Error       0          17s   app=migrate,batch.kubernetes.io/controller-uid=1286e790-2693-434d-a07c-55c06d309caf,batch.kubernetes.io/job-name=migrate,controller-uid=1286e790-2693-434d-a07c-55c06d309caf,job-name=migrate

kubectl logs migrate-zgkv8
----
cannot reach the database

kubectl logs migrate-k6sb8
----
migrated
