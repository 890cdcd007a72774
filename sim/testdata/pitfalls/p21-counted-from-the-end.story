# ttlSecondsAfterFinished counts from when the Job becomes Complete or Failed.
#
# Users may expect the TTL to count from the Job's creation, or from the end of a
# pod (longhorn/longhorn#9448). It counts from the lastTransitionTime of the
# Complete or Failed condition (jobFinishTime in pkg/controller/ttlafterfinished),
# and the Job gets that condition only after all its pods have stopped. The TTL
# controller uses foreground deletion, so the pods and their logs are deleted too.
# It records no event.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: fail after 5s}
    - {attempts: 2-, run: {do: hang, onTerm: {after: 20s}}}
----

# The first pod fails at 5s, which exceeds the backoffLimit of 0. The second pod
# is deleted at 6s and takes 20s to stop, so the Job does not become Failed until
# 27s.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: short-lived}
spec:
  backoffLimit: 0
  completions: 2
  parallelism: 2
  ttlSecondsAfterFinished: 60
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/short-lived created

run
----
27s: now

kubectl get jobs,pods
----
----
NAME                    STATUS   COMPLETIONS   DURATION   AGE
job.batch/short-lived   Failed   0/2           27s        27s

NAME                    READY   STATUS   RESTARTS   AGE
pod/short-lived-xcmmn   0/1     Error    0          27s
----
----

why job/short-lived from=20s
----
27s: spec.ttlSecondsAfterFinished: the Job has finished: it is deleted 1m0s later

# "run" stopped when the Job finished, without waiting for the TTL. The Job still
# exists at 1m26s, over a minute after the first pod failed and the Job got
# FailureTarget. It is deleted at 1m27s.

run 59s events
----
1m26s: now

kubectl get jobs,pods
----
----
NAME                    STATUS   COMPLETIONS   DURATION   AGE
job.batch/short-lived   Failed   0/2           86s        86s

NAME                    READY   STATUS   RESTARTS   AGE
pod/short-lived-xcmmn   0/1     Error    0          86s
----
----

run 1s events
----
1m27s: now

kubectl get jobs,pods
----
No resources found in default namespace.

# To keep a Job longer, remove or increase its TTL before it expires. You can do
# this even after the Job has finished.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: kept}
spec:
  ttlSecondsAfterFinished: 60
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/kept created

until done
----
1m33s: now

edit job/kept
spec: {ttlSecondsAfterFinished: 3600}
----
job.batch/kept edited

run 59m59s events
----
1h1m32s: now

kubectl get jobs
----
NAME   STATUS   COMPLETIONS   DURATION   AGE
kept   Failed   0/1           60m        60m

run 1s events
----
1h1m33s: now

kubectl get jobs,pods
----
No resources found in default namespace.

# With a TTL of 0, the Job is deleted as soon as it finishes. Only a watch or the
# events show its outcome.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: blink}
spec:
  ttlSecondsAfterFinished: 0
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/blink created

watch jobs
----
NAME    STATUS    COMPLETIONS   DURATION   AGE
blink   Running   0/1                      0s
blink   Running   0/1           0s         0s
blink   Running   0/1           1s         1s
blink   FailureTarget   0/1           6s         6s
blink   Failed          0/1           6s         6s
blink   Failed          0/1           6s         6s
blink   Failed          0/1           6s         6s
1h1m39s: now

kubectl events --for job/blink
----
LAST SEEN   TYPE      REASON                 OBJECT      MESSAGE
6s          Normal    SuccessfulCreate       Job/blink   Created pod: blink-d4c82
0s          Warning   BackoffLimitExceeded   Job/blink   Job has reached the specified backoff limit
