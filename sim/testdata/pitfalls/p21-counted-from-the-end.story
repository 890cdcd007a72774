# A finished Job is deleted when its time to live is over, counted from its end.
#
# longhorn/longhorn#9448: with ttlSecondsAfterFinished: 60 people expect a Job to be
# gone a minute after its last pod has ended, or after it was created. The time is
# counted from the last transition of the Complete or Failed condition, which waits
# for pods that are still stopping (jobFinishTime in
# pkg/controller/ttlafterfinished). The Job is deleted in the foreground: its pods
# and their logs go with it, and no event says so.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: fail after 5s}
    - {attempts: 2-, run: {do: hang, onTerm: {after: 20s}}}
----

# The first pod fails at 5 s, which is more than the limit allows. The second takes
# 20 s to stop, so that the Job is Failed at 27 s only.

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

# A run of jobsim ends here: it does not wait for the time to live. A minute after
# the first pod has failed, and a minute after FailureTarget, all is still there.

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

# Whoever wants to keep a finished Job in time takes the field away, or makes it
# longer. That may be done at any time, also when the Job is finished.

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

# Zero deletes the Job as soon as it is finished. What became of it can only be seen
# in the events, and by who watches.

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
