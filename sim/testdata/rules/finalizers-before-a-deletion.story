# The foregroundDeletion finalizer has no effect on a Job that is not deleted.
#
# If a Job is deleted with --cascade=foreground, the garbage collector removes
# this finalizer once the Job's pods are gone. Here a user adds the finalizer to a
# running Job, and deletes the Job's only pod. The Job is not being deleted, so
# the garbage collector leaves the finalizer in place
# (deletionStartsWithFinalizer).

cluster names=numbered
do hang

job pi
----
job.batch/pi created

run 1s
----
1s: now

kubectl patch job pi -p '{"metadata":{"finalizers":["foregroundDeletion"]}}'
----
job.batch/pi patched

kubectl delete pod pi-00001
----
pod "pi-00001" deleted from default namespace

run 1m
----
1m1s: now

show job/pi metadata.finalizers
----
metadata.finalizers:
  - foregroundDeletion

# The finalizer does not prevent a later deletion of the Job.
kubectl delete job pi --wait=false
----
job.batch "pi" deleted from default namespace

run 1m
----
2m1s: now

kubectl get jobs,pods
----
No resources found in default namespace.
