# Whose pods are these?
#
# A Job finds its pods by a selector. You need not write one: the API server picks
# a label that no other Job has, the Job's uid, puts it on the template and makes
# it the selector (job strategy, generateSelector). The same labels are there
# twice: with the prefix batch.kubernetes.io/ since Kubernetes 1.27, and without
# as they always were.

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

# So "give me the pods of that Job" is a query by label:

kubectl get pods -l job-name=pi
----
NAME       READY   STATUS    RESTARTS   AGE
pi-cwk8l   1/1     Running   0          10s

# With a selector of one's own (and manualSelector: true, see s08) a new Job can
# take over the pods of an old one. Say that the Job "first" has to get a new name
# while its pod runs.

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

# The Job goes, its pod stays.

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

# And here is the new one. It finds a pod that matches and has no controller,
# makes itself its controller, and creates none.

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
