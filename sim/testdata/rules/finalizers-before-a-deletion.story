# A finalizer of the garbage collector means nothing before the deletion.
#
# The collector waits for the pods of a Job that is being deleted with --cascade=foreground, and
# takes off the finalizer when they are gone. On a Job that nobody deletes it leaves the
# finalizer alone, whatever becomes of the pods (deletionStartsWithFinalizer).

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

kubectl delete job pi --wait=false
----
job.batch "pi" deleted from default namespace

run 1m
----
2m1s: now

kubectl get jobs,pods
----
No resources found in default namespace.
