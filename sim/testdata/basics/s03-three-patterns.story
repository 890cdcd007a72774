# Three ways to combine completions and parallelism.
#
# completions says how many pods must succeed, and parallelism says how many may
# run at once. There are three common patterns
# (kubernetes.io/docs/concepts/workloads/controllers/job, "Parallel execution for
# Jobs"):
#
#   one shot            completions 1 (the default), parallelism 1 (the default)
#   fixed completions   completions 10, parallelism 5
#   work queue          completions left out, parallelism 5
#
# The third pattern is often misunderstood. If parallelism is set and completions
# is left out, completions stays unset. It defaults neither to 1 nor to
# parallelism.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: oneshot
  run: succeed after 10s
- job: parallel
  run:
    do: succeed after 10s
    log: ["worked off 10 items"]
- job: consumers
  run:
    workQueue:
      items: 100
      item:
        sequence:
        - succeed after 1s
        - succeed after 2s
        - succeed after 3s
        - succeed after 4s
        - succeed after 5s
----

# One shot: the Job completes when its only pod succeeds.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: oneshot}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/oneshot created

run
----
11s: now

kubectl get jobs oneshot
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
oneshot   Complete   1/1           11s        11s

pods job/oneshot
----
oneshot-s6bw5: created at 0s, Completed

# Fixed completions: the Job runs ten pods, five at a time. Each pod stands for a
# batch of ten items, so ten successes cover a hundred items. The last five pods
# are created one second after the first five finish, because the controller
# batches pod changes for one second (SyncJobBatchPeriod).

apply
apiVersion: batch/v1
kind: Job
metadata: {name: parallel}
spec:
  parallelism: 5
  completions: 10
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/parallel created

run
----
33s: now

kubectl get jobs parallel
----
NAME       STATUS     COMPLETIONS   DURATION   AGE
parallel   Complete   10/10         22s        22s

pods job/parallel
----
parallel-z9sx4: created at 11s, Completed
parallel-qwjvj: created at 11s, Completed
parallel-8rftv: created at 11s, Completed
parallel-wqvs7: created at 11s, Completed
parallel-dqvs6: created at 11s, Completed
parallel-fjd57: created at 22s, Completed
parallel-x2ght: created at 22s, Completed
parallel-qjd5f: created at 22s, Completed
parallel-cwtqw: created at 22s, Completed
parallel-899jh: created at 22s, Completed

# Work queue: five consumers share a hundred items. The first consumer needs one
# second per item, the second needs two seconds, and so on, so the faster
# consumers take more items. Each consumer exits with 0 when it finds the queue
# empty.
#
# The manifest has no completions, so the pods decide when the work is done. After
# the first success, the controller creates no more pods, but lets the running
# pods finish (manageJob).

apply
apiVersion: batch/v1
kind: Job
metadata: {name: consumers}
spec:
  parallelism: 5
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/consumers created

watch jobs
----
NAME        STATUS     COMPLETIONS   DURATION   AGE
oneshot     Complete   1/1           11s        33s
parallel    Complete   10/10         22s        22s
consumers   Running    0/1 of 5                 0s
consumers   Running    0/1 of 5      0s         0s
consumers   Running    0/1 of 5      1s         1s
consumers   Running    0/1 of 5      44s        44s
consumers   Running    3/1 of 5      44s        44s
consumers   SuccessCriteriaMet   3/1 of 5      45s        45s
consumers   Complete             5/1 of 5      45s        45s
1m18s: now

kubectl get jobs consumers
----
NAME        STATUS     COMPLETIONS   DURATION   AGE
consumers   Complete   5/1 of 5      45s        45s

pods job/consumers
----
consumers-w8tv5: created at 33s, Completed
consumers-2f5k9: created at 33s, Completed
consumers-r7nqr: created at 33s, Completed
consumers-7zlcv: created at 33s, Completed
consumers-pj52d: created at 33s, Completed

# In the COMPLETIONS column above, "5/1 of 5" means that five pods succeeded, one
# success was required, and parallelism is 5.

why job/consumers
----
33s: spec.parallelism: 0 pods are active, 5 are desired: creating 5
1m17s: work queue: a pod has succeeded: no more pods are created, and the active pods keep running
1m17s: tracking finalizers: 3 succeeded and 0 failed pods are counted: the totals are 3 succeeded and 0 failed
1m18s: work queue: 5 successes, and no active pod is left, so the Job has succeeded
1m18s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 5 succeeded and 0 failed

# "unused" lists the parts of the workload that no container used. It prints
# nothing, so no item is left in the queue.

unused
----
