# Pods come to a Job by their labels, and go by them.
#
# A Job adopts a pod that has no controller and whose labels match its selector, and
# lets go of one of its own whose labels no longer match. Neither a pod that is being
# deleted is adopted, nor does a Job adopt any that is being deleted itself
# (PodControllerRefManager.ClaimPods). A pod that the Job lets go of loses its
# finalizer and its owner and runs on: the Job makes another, and counts it nowhere.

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

# Someone wants to look at a pod that hangs, and takes the label off it: the Job
# replaces it.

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

# With its label back it is one too many: of the three, the youngest is deleted.

edit pod/by-hand
metadata: {labels: {task: convert}}
----
pod/by-hand edited

run 10s events
----
42s: SuccessfulDelete job/convert: Deleted pod: convert-fdd2q
42s: Killing pod/convert-fdd2q: Stopping container main
51s: now

# A Job that is being deleted, but held, adopts nothing any more.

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
