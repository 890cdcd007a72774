# The Job controller handles a large Job 500 pods at a time.
#
# This limit keeps one Job from delaying other Jobs. A sync creates at most 500
# pods, or deletes at most 500 excess pods (MaxPodCreateDeletePerSync). It also
# counts at most 500 finished pods (MaxUncountedPods). The next sync follows one
# second later.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: wide
  run:
    attempts:
    - {attempts: 1-500, run: succeed after 60s}
    - {attempts: 501-1000, run: succeed after 59s}
    - {attempts: 1001-, run: succeed after 58s}
- job: shrinking
  run: hang
----

# Creating 1200 pods takes three syncs. Later pods have shorter run times, so that
# all the pods finish at 60s. Counting them also takes three syncs, so the Job
# completes at 1m3s.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: wide}
spec:
  completions: 1200
  parallelism: 1200
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/wide created

run
----
1m3s: now

why job/wide
----
0s: spec.parallelism: 0 pods are active, 1200 are desired: creating 500
1s: spec.parallelism: 500 pods are active, 1200 are desired: creating 500
2s: spec.parallelism: 1000 pods are active, 1200 are desired: creating 200
1m1s: spec.completions: 1200 successes of 1200 required, and no pod is active, so the Job has succeeded
1m1s: tracking finalizers: 500 succeeded and 0 failed pods are counted: the totals are 500 succeeded and 0 failed
1m2s: tracking finalizers: 500 succeeded and 0 failed pods are counted: the totals are 1000 succeeded and 0 failed
1m3s: tracking finalizers: 200 succeeded and 0 failed pods are counted: the totals are 1200 succeeded and 0 failed

kubectl get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
wide   Complete   1200/1200     63s        63s

# Lowering parallelism from 1200 to 100 takes three syncs too.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: shrinking}
spec:
  completions: 1200
  parallelism: 1200
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/shrinking created

run 10s
----
1m13s: now

edit job/shrinking
spec: {parallelism: 100}
----
job.batch/shrinking edited

run 10s
----
1m23s: now

why job/shrinking
----
1m3s: spec.parallelism: 0 pods are active, 1200 are desired: creating 500
1m4s: spec.parallelism: 500 pods are active, 1200 are desired: creating 500
1m5s: spec.parallelism: 1000 pods are active, 1200 are desired: creating 200
1m13s: spec.parallelism: 1200 pods are active, 100 are desired: deleting 500
1m14s: spec.parallelism: 700 pods are active, 100 are desired: deleting 500
1m15s: spec.parallelism: 200 pods are active, 100 are desired: deleting 100

show job/shrinking status.active status.failed
----
status.active: 100
status.failed: none

# The limit does not apply when a Job is suspended or fails. The controller then
# deletes all active pods in one sync (manageJob, deleteActivePods).

edit job/shrinking
spec: {parallelism: 1200}
----
job.batch/shrinking edited

run 10s
----
1m33s: now

edit job/shrinking
spec: {suspend: true}
----
job.batch/shrinking edited

run 10s
----
1m43s: now

why job/shrinking from=1m20s
----
1m23s: spec.parallelism: 100 pods are active, 1200 are desired: creating 500
1m24s: spec.parallelism: 600 pods are active, 1200 are desired: creating 500
1m25s: spec.parallelism: 1100 pods are active, 1200 are desired: creating 100
1m33s: spec.suspend: the Job is suspended: deleting 1200 active pods
1m34s: spec.suspend: the Job is suspended: no pod is created
