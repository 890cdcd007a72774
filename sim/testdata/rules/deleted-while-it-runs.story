# The propagation policy decides what happens to the pods of a deleted Job.
#
# Background removes the Job immediately, and then deletes its pods. Foreground
# deletes the pods first, and then removes the Job. Orphan leaves the pods
# running.
#
# In all three cases, the controller removes the pods' tracking finalizer, which
# would otherwise keep them in the API forever. It does so when it syncs the
# terminating Job, or in syncOrphanPod if the pod no longer has a Job.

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

# "pod/1" is the pod of the Job "background", and "pod/3" is the pod of "orphan".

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

# A new Job can reuse the name of a deleted Job. It does not adopt the old Job's
# pod, because its selector has a different UID.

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

# The name cannot be reused while the old Job is still being deleted.

delete-through-api job/orphan policy=Foreground
----

kubectl create -f -
apiVersion: batch/v1
kind: Job
metadata: {name: orphan}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}}}
----
Error from server (AlreadyExists): error when creating "STDIN": object is being deleted: jobs.batch "orphan" already exists
