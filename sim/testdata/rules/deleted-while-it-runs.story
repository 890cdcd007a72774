# A Job is deleted while its pods run.
#
# What becomes of them is up to the propagation policy of the request: Background
# removes the Job at once and then its pods, Foreground its pods and then the Job,
# Orphan leaves the pods. In all three the pods lose the Job's finalizer, which would
# hold them for ever: nobody counts them any more (syncOrphanPod, and the pod
# finalizers that a Job being deleted takes off).

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {after: 20s}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: background}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: foreground}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: orphan}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}}}
----
job.batch/background created
job.batch/foreground created
job.batch/orphan created

run 10s
----
10s: now

delete-through-api job/background policy=Background
----

delete-through-api job/foreground policy=Foreground
----

delete-through-api job/orphan policy=Orphan
----

run 10s events
----
10s: Killing pod/background-zqnkc: Stopping container main
10s: Killing pod/foreground-677f5: Stopping container main
20s: now

kubectl get jobs,pods
----
----
NAME                   STATUS        COMPLETIONS   DURATION   AGE
job.batch/foreground   Terminating   0/1           20s        20s

NAME                   READY   STATUS        RESTARTS   AGE
pod/background-zqnkc   1/1     Terminating   0          20s
pod/foreground-677f5   1/1     Terminating   0          20s
pod/orphan-jnx8d       1/1     Running       0          20s
----
----

show job/foreground metadata.finalizers metadata.deletionTimestamp status.active status.terminating
----
metadata.finalizers:
  - foregroundDeletion
metadata.deletionTimestamp: 2026-01-01T00:00:10Z
status.active: none
status.terminating: 1

show pod/1 metadata.ownerReferences metadata.finalizers metadata.deletionTimestamp
----
metadata.ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: background
    uid: 424943c3-e853-47e2-b763-70f80afbbe24
metadata.finalizers: none
metadata.deletionTimestamp: 2026-01-01T00:00:40Z

show pod/3 metadata.ownerReferences metadata.finalizers metadata.deletionTimestamp
----
metadata.ownerReferences: none
metadata.finalizers: none
metadata.deletionTimestamp: none

run 20s
----
40s: now

kubectl get jobs,pods
----
NAME               READY   STATUS    RESTARTS   AGE
pod/orphan-jnx8d   1/1     Running   0          40s

# A name that is free again may be taken by a new Job. Pods of the old one are not
# its own, also when they are still there: the uid in its selector is another.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: orphan}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}}}
----
job.batch/orphan created

run 10s
----
50s: now

kubectl get jobs,pods
----
----
NAME               STATUS    COMPLETIONS   DURATION   AGE
job.batch/orphan   Running   0/1           10s        10s

NAME               READY   STATUS    RESTARTS   AGE
pod/orphan-jnx8d   1/1     Running   0          50s
pod/orphan-r72ft   1/1     Running   0          10s
----
----

kubectl get pods -l job-name=orphan
----
NAME           READY   STATUS    RESTARTS   AGE
orphan-jnx8d   1/1     Running   0          50s
orphan-r72ft   1/1     Running   0          10s

# A Job that is still there is in the way, also one that is being deleted.

delete-through-api job/orphan policy=Foreground
----

kubectl create -f -
apiVersion: batch/v1
kind: Job
metadata: {name: orphan}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}}}
----
Error from server (AlreadyExists): error when creating "STDIN": object is being deleted: jobs.batch "orphan" already exists
