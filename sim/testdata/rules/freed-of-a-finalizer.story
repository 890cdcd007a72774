# A Job that will not go, and the patches that let it.
#
# A finalizer keeps a deleted object until whoever set it takes it off. If that controller
# is gone, people do it by hand. A strategic merge patch, the default, merges this list: an
# empty one removes nothing, and there is a directive for it. A JSON patch has the place in
# the list, and a merge patch replaces the list.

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

kubectl patch job stuck -p '{"metadata":{"finalizers":[]}}'
----
job.batch/stuck patched (no change)

kubectl patch job stuck -p '{"metadata":{"$deleteFromPrimitiveList/finalizers":["example.com/audit"]}}'
----
job.batch/stuck patched

kubectl patch job stuck --type=json -p '[{"op":"remove","path":"/metadata/finalizers/1"}]'
----
job.batch/stuck patched

show job/stuck metadata.finalizers
----
metadata.finalizers:
  - example.com/hold

kubectl patch job stuck --type=merge -p '{"metadata":{"finalizers":[]}}'
----
job.batch/stuck patched

run 1s
----
1m2s: now

kubectl get jobs
----
No resources found in default namespace.
