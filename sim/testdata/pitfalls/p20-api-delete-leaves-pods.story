# Deleting a Job through the API leaves its pods.
#
# kubernetes/kubernetes#20902: kubectl delete removes the pods of a Job, a DELETE
# request from a program does not. For jobs, and for nothing else that is still
# in use, the API's default is to orphan the dependents, for compatibility
# (jobStrategy.DefaultGarbageCollectionPolicy); it says so in a warning. kubectl
# asks for Background instead.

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

# The pod of the one runs on, and no Job counts it. It has no owner, and no
# finalizer of the Job's any more.

kubectl get jobs,pods
----
NAME               READY   STATUS    RESTARTS   AGE
pod/silent-8xg95   1/1     Running   0          2m

show pod/1 metadata.ownerReferences metadata.finalizers status.phase
----
metadata.ownerReferences: none
metadata.finalizers: none
status.phase: Running

# It can still be found by its label.

kubectl delete pods -l job-name=silent
----
pod "silent-8xg95" deleted from default namespace

run 60s
----
3m0s: now

kubectl get pods
----
No resources found in default namespace.
