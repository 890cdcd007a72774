# With OnFailure, a backoffLimit of 0 does not prevent a second run.
#
# Kubernetes 1.10 started no pod at all for such a Job, because zero restarts had
# already reached the limit of 0 (kubernetes/kubernetes#67848). Today, 0 is a
# special case: the Job fails at the first restart (pastBackoffLimitOnFailure).
# The kubelet ignores backoffLimit, and restarts the container immediately. Limits
# of 0 and 1 therefore behave alike, and a second run starts before the controller
# deletes the pod.
#
# To prevent retries, use restartPolicy Never with a backoffLimit of 0.

do fail after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: onfailure-0}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: onfailure-1}
spec:
  backoffLimit: 1
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: never-0}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/onfailure-0 created
job.batch/onfailure-1 created
job.batch/never-0 created

run 5s
----
5s: now

kubectl get pods
----
NAME                READY   STATUS    RESTARTS     AGE
never-0-svrw8       0/1     Error     0            5s
onfailure-0-grwb2   1/1     Running   1 (0s ago)   5s
onfailure-1-nsfk9   1/1     Running   1 (0s ago)   5s

run
----
7s: now

why job/onfailure-0
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6s: spec.backoffLimit: 1 restart of containers in unfinished pods: the limit of 0 allows no restart
6s: FailureTarget: the Job fails: deleting 1 active pod
6s: tracking finalizers: pod onfailure-0-grwb2 counts as failed: the totals are 0 succeeded and 1 failed
6s: FailureTarget: the Job will fail after 1 terminating pod has ended

why job/onfailure-1
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6s: spec.backoffLimit: 1 restart of containers in unfinished pods: the limit of 1 is reached
6s: FailureTarget: the Job fails: deleting 1 active pod
6s: tracking finalizers: pod onfailure-1-nsfk9 counts as failed: the totals are 0 succeeded and 1 failed
6s: FailureTarget: the Job will fail after 1 terminating pod has ended

why job/never-0
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
6s: tracking finalizers: pod never-0-svrw8 counts as failed: the totals are 0 succeeded and 1 failed

kubectl get jobs,pods
----
----
NAME                    STATUS   COMPLETIONS   DURATION   AGE
job.batch/never-0       Failed   0/1           7s         7s
job.batch/onfailure-0   Failed   0/1           7s         7s
job.batch/onfailure-1   Failed   0/1           7s         7s

NAME                READY   STATUS   RESTARTS   AGE
pod/never-0-svrw8   0/1     Error    0          7s
----
----
