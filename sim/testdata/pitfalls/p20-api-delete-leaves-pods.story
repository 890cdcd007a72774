# Deleting a Job through the API leaves its pods running.
#
# kubectl delete removes a Job's pods, but a plain DELETE request does not
# (kubernetes/kubernetes#20902). Unlike most resources, a Job orphans its
# dependents by default, for compatibility
# (jobStrategy.DefaultGarbageCollectionPolicy). The API server warns of this.
# kubectl sets the propagation policy Background instead, as the
# "delete-through-api" request for the Job "thorough" does below.

do hang

apply
apiVersion: batch/v1
kind: Job
metadata: {name: silent}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: thorough}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/silent created
job.batch/thorough created

run 60s
----
1m0s: now

delete-through-api job/silent
----
Warning: child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning

delete-through-api job/thorough policy=Background
----

run 60s
----
2m0s: now

# The pod of the Job "silent" keeps running. It has lost its owner and the Job's
# finalizer, and no Job counts it.

kubectl get jobs,pods
----
NAME               READY   STATUS    RESTARTS   AGE
pod/silent-8xg95   1/1     Running   0          2m

show pod/1 metadata.ownerReferences metadata.finalizers status.phase
----
metadata.ownerReferences: none
metadata.finalizers: none
status.phase: Running

# You can still select the pod by its job-name label.

kubectl delete pods -l job-name=silent
----
pod "silent-8xg95" deleted from default namespace

run 60s
----
3m0s: now

kubectl get pods
----
No resources found in default namespace.
