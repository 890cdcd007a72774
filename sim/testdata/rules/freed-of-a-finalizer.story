# Three kinds of patch can remove a finalizer from a stuck Job.
#
# A deleted object remains until all its finalizers are removed. If the controller
# that added a finalizer no longer exists, you have to remove the finalizer
# yourself.

do succeed after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: stuck, finalizers: [example.com/hold, example.com/audit, example.com/backup]}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/stuck created

until done
----
1s: now

kubectl delete job stuck
----
job.batch "stuck" deleted from default namespace

run 1m
----
1m1s: now

# A strategic merge patch, which is kubectl's default, merges the list of
# finalizers. An empty list therefore removes nothing.
kubectl patch job stuck -p '{"metadata":{"finalizers":[]}}'
----
job.batch/stuck patched (no change)

# The directive $deleteFromPrimitiveList removes a finalizer by name.
kubectl patch job stuck -p '{"metadata":{"$deleteFromPrimitiveList/finalizers":["example.com/audit"]}}'
----
job.batch/stuck patched

# A JSON patch removes a finalizer by its position in the list.
kubectl patch job stuck --type=json -p '[{"op":"remove","path":"/metadata/finalizers/1"}]'
----
job.batch/stuck patched

show job/stuck metadata.finalizers
----
metadata.finalizers:
  - example.com/hold

# A JSON merge patch replaces the whole list. With no finalizer left, the Job
# disappears.
kubectl patch job stuck --type=merge -p '{"metadata":{"finalizers":[]}}'
----
job.batch/stuck patched

run 1s
----
1m2s: now

kubectl get jobs
----
No resources found in default namespace.
