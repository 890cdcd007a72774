# A Job adopts and releases pods according to their labels.
#
# A Job adopts a pod that matches its selector and has no controller, unless the
# pod or the Job is being deleted. It releases a pod that no longer matches
# (PodControllerRefManager.ClaimPods). A released pod loses its owner and its
# finalizer, and keeps running. The Job replaces it without counting a failure.
#
# Here the Job adopts the pod "by-hand", but not the terminating pod
# "on-its-way-out".

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {after: 20s}}
----

apply
apiVersion: v1
kind: Pod
metadata: {name: by-hand, labels: {task: convert}}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox:1.36}]
---
apiVersion: v1
kind: Pod
metadata: {name: on-its-way-out, labels: {task: convert}}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox:1.36}]
----
pod/by-hand created
pod/on-its-way-out created

run 1s
----
1s: now

kubectl delete pod on-its-way-out
----
pod "on-its-way-out" deleted from default namespace

apply
apiVersion: batch/v1
kind: Job
metadata: {name: convert}
spec:
  parallelism: 2
  completions: 2
  manualSelector: true
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/convert created

run 30s
----
31s: now

kubectl get jobs,pods
----
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/convert   Running   0/2           30s        30s

NAME                READY   STATUS    RESTARTS   AGE
pod/by-hand         1/1     Running   0          31s
pod/convert-9h458   1/1     Running   0          30s
----
----

why job/convert
----
1s: spec.selector: pod by-hand has no controller, and its labels match: the Job adopts it
1s: spec.parallelism: 1 pod is active, 2 are desired: creating 1

# To debug the hanging pod, a user changes its label. The Job releases the pod and
# creates a replacement.

edit pod/by-hand
metadata: {labels: {task: debug}}
----
pod/by-hand edited

run 10s
----
41s: now

kubectl get pods --show-labels
----
NAME            READY   STATUS    RESTARTS   AGE   LABELS
by-hand         1/1     Running   0          41s   task=debug
convert-9h458   1/1     Running   0          40s   task=convert
convert-fdd2q   1/1     Running   0          9s    task=convert

show pod/by-hand metadata.ownerReferences metadata.finalizers
----
metadata.ownerReferences: none
metadata.finalizers: none

status job/convert
----
active: 2
ready: 2
startTime: "2026-01-01T00:00:01Z"
terminating: 0
uncountedTerminatedPods: {}

# When the label is restored, the Job adopts the pod again. It now has three pods
# instead of two, so it deletes the newest.

edit pod/by-hand
metadata: {labels: {task: convert}}
----
pod/by-hand edited

run 10s events
----
42s: SuccessfulDelete job/convert: Deleted pod: convert-fdd2q
42s: Killing pod/convert-fdd2q: Stopping container main
51s: now

# Now the Job is deleted, but a finalizer keeps it in the API. It does not adopt
# the new pod "too-late".

edit job/convert
metadata: {finalizers: [example.com/hold]}
----
job.batch/convert edited

delete-through-api job/convert policy=Background
----

apply
apiVersion: v1
kind: Pod
metadata: {name: too-late, labels: {task: convert}}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox:1.36}]
----
pod/too-late created

run 10s
----
1m1s: now

show pod/too-late metadata.ownerReferences metadata.finalizers
----
metadata.ownerReferences: none
metadata.finalizers: none

kubectl get jobs,pods
----
----
NAME                STATUS        COMPLETIONS   DURATION   AGE
job.batch/convert   Terminating   0/2           60s        60s

NAME                READY   STATUS        RESTARTS   AGE
pod/by-hand         1/1     Running       0          61s
pod/convert-9h458   1/1     Running       0          60s
pod/convert-fdd2q   1/1     Terminating   0          29s
pod/too-late        1/1     Running       0          10s
----
----

why job/convert from=41s
----
42s: spec.selector: pod by-hand has no controller, and its labels match: the Job adopts it
42s: spec.parallelism: 3 pods are active, 2 are desired: deleting 1
51s: metadata.deletionTimestamp: the Job is being deleted: the controller neither creates pods nor deletes excess pods
