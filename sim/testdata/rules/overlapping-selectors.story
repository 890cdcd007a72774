# Two Jobs with the same selector do not take each other's pods.
#
# A manual selector can match the pods of another Job. A Job ignores pods that
# have another controller, so both Jobs run normally. However, a matching pod
# without a controller is adopted by whichever Job syncs first. That includes a
# pod that the other Job has orphaned.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {after: 1s}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec:
  manualSelector: true
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: b}
spec:
  manualSelector: true
  parallelism: 2
  completions: 3
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/a created
job.batch/b created

run 10s
----
10s: now

kubectl get jobs,pods
----
----
NAME          STATUS    COMPLETIONS   DURATION   AGE
job.batch/a   Running   0/1           10s        10s
job.batch/b   Running   0/3           10s        10s

NAME          READY   STATUS    RESTARTS   AGE
pod/a-jzs6b   1/1     Running   0          10s
pod/b-rh5bd   1/1     Running   0          10s
pod/b-sf9tn   1/1     Running   0          10s
----
----

# Delete the Job "a" and orphan its pod. The Job "b" adopts the pod. It then has
# three pods with a parallelism of 2, so it deletes one.

delete-through-api job/a policy=Orphan
----

run 10s events
----
11s: SuccessfulDelete job/b: Deleted pod: b-sf9tn
11s: Killing pod/b-sf9tn: Stopping container main
20s: now

kubectl get jobs,pods
----
----
NAME          STATUS    COMPLETIONS   DURATION   AGE
job.batch/b   Running   0/3           20s        20s

NAME          READY   STATUS    RESTARTS   AGE
pod/a-jzs6b   1/1     Running   0          20s
pod/b-rh5bd   1/1     Running   0          20s
----
----

why job/b
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11s: spec.selector: pod a-jzs6b has no controller, and its labels match: the Job adopts it
11s: spec.parallelism: 3 pods are active, 2 are desired: deleting 1
