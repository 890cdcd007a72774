# A finalizer keeps a deleted pod until its Job has counted it.
#
# The controller used to count only the pods that still existed. If a user or the
# pod garbage collector deleted a completed pod, the Job ran the work again
# (kubernetes/kubernetes#78721). Today, each pod of a Job has the finalizer
# batch.kubernetes.io/job-tracking (KEP-2307, stable since 1.26). A deleted pod
# remains until the controller has recorded it in the Job's status and removed the
# finalizer (trackJobStatusAndRemoveFinalizers).

do succeed after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: once}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/once created

# The pod completes at 5s, and the controller will sync the Job at 6s. In between,
# the pod is force-deleted.

run 5500ms
----
5.5s: now

show job/once status.active status.succeeded
----
status.active: 1
status.succeeded: none

kubectl delete pod -l job-name=once --force
----
Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.
pod "once-m8668" force deleted from default namespace

# The pod is marked for deletion, but the finalizer keeps it in the API.

kubectl get pods
----
NAME         READY   STATUS      RESTARTS   AGE
once-m8668   0/1     Completed   0          5s

show pod/1 metadata.deletionTimestamp metadata.finalizers status.phase
----
metadata.deletionTimestamp: 2026-01-01T00:00:05Z
metadata.finalizers:
  - batch.kubernetes.io/job-tracking
status.phase: Succeeded

run events
----
6s: Completed job/once: Job completed
6s: now

# The controller has counted the success and removed the finalizer, so the pod is
# gone.

kubectl get jobs,pods
----
NAME             STATUS     COMPLETIONS   DURATION   AGE
job.batch/once   Complete   1/1           6s         6s

why job/once
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
6s: tracking finalizers: pod once-m8668 counts as succeeded: the totals are 1 succeeded and 0 failed

# In a new cluster, the pod is deleted while it is still running. It counts as
# failed, and is replaced after the 10s back-off.

cluster

do succeed after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: twice}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/twice created

run 3s
----
3s: now

kubectl delete pod -l job-name=twice
----
pod "twice-dkpzp" deleted from default namespace

run events
----
3s: Killing pod/twice-dkpzp: Stopping container main
13s: SuccessfulCreate job/twice: Created pod: twice-pkdkv
13s: Scheduled pod/twice-pkdkv: Successfully assigned default/twice-pkdkv to node-1
13s: Pulled pod/twice-pkdkv: Container image "busybox:1.36" already present on machine and can be accessed by the pod
13s: Created pod/twice-pkdkv: Container created
13s: Started pod/twice-pkdkv: Container started
19s: Completed job/twice: Job completed
19s: now

why job/twice
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
4s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
4s: tracking finalizers: pod twice-dkpzp counts as failed: the totals are 0 succeeded and 1 failed
13s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
19s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
19s: tracking finalizers: pod twice-pkdkv counts as succeeded: the totals are 1 succeeded and 1 failed

show job/twice status.succeeded status.failed
----
status.succeeded: 1
status.failed: 1
