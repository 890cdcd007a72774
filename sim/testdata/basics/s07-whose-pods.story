# A Job finds its pods with a label selector.
#
# You do not need to write the selector. The API server adds a label with the
# Job's UID to the pod template, and generates a selector for that label
# (generateSelector in the Job strategy). It also adds a label with the Job's
# name. Since Kubernetes 1.27, each of these labels appears twice: with the prefix
# batch.kubernetes.io/, and under its original key.

do succeed after 5m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created

run 10s
----
10s: now

kubectl get jobs -o wide
----
NAME   STATUS    COMPLETIONS   DURATION   AGE   CONTAINERS   IMAGES      SELECTOR
pi     Running   0/1           10s        10s   pi           perl:5.34   batch.kubernetes.io/controller-uid=d8bb249f-be6b-4ba3-adbe-2d132f2d016b

kubectl get pods --show-labels
----
NAME       READY   STATUS    RESTARTS   AGE   LABELS
pi-cwk8l   1/1     Running   0          10s   batch.kubernetes.io/controller-uid=d8bb249f-be6b-4ba3-adbe-2d132f2d016b,batch.kubernetes.io/job-name=pi,controller-uid=d8bb249f-be6b-4ba3-adbe-2d132f2d016b,job-name=pi

# To list a Job's pods, select them by label.

kubectl get pods -l job-name=pi
----
NAME       READY   STATUS    RESTARTS   AGE
pi-cwk8l   1/1     Running   0          10s

# With a manual selector, a new Job can take over the pods of an old Job (see also
# s08-manual-selector.story). Suppose that the Job "first" must be renamed while
# its pod is running.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: first}
spec:
  manualSelector: true
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/first created

run 20s
----
30s: now

kubectl get pods -l task=convert
----
NAME          READY   STATUS    RESTARTS   AGE
first-5r4gx   1/1     Running   0          20s

# Delete the Job, but keep its pod. The pod loses its owner reference and its
# finalizer. ("pod/2" means the second-oldest pod, first-5r4gx.)

kubectl delete job first --cascade=orphan
----
job.batch "first" deleted from default namespace

run 10s
----
40s: now

kubectl get jobs,pods -l task=convert
----
NAME              READY   STATUS    RESTARTS   AGE
pod/first-5r4gx   1/1     Running   0          30s

show pod/2 metadata.ownerReferences metadata.finalizers metadata.labels
----
metadata.ownerReferences: none
metadata.finalizers: none
metadata.labels:
  task: convert

# The Job "second" has the same selector. It adopts the unowned pod instead of
# creating a pod.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: second}
spec:
  manualSelector: true
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/second created

run 1s
----
41s: now

show pod/2 metadata.ownerReferences metadata.finalizers
----
metadata.ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: second
    uid: 0b743086-809f-43a5-bc17-2967aae9142c
metadata.finalizers:
  - batch.kubernetes.io/job-tracking

run
----
5m11s: now

why job/second
----
40s: spec.selector: pod first-5r4gx has no controller, and its labels match: the Job adopts it
5m11s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
5m11s: tracking finalizers: pod first-5r4gx counts as succeeded: the totals are 1 succeeded and 0 failed

kubectl get jobs
----
NAME     STATUS     COMPLETIONS   DURATION   AGE
pi       Complete   1/1           5m1s       5m11s
second   Complete   1/1           4m31s      4m31s

kubectl get pods -l task=convert
----
NAME          READY   STATUS      RESTARTS   AGE
first-5r4gx   0/1     Completed   0          5m1s

kubectl describe job second | grep Statuses
----
Pods Statuses:    0 Active (0 Ready) / 1 Succeeded / 0 Failed
