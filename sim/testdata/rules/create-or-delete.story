# Pods that are too many: which ones go, and what counts.
#
# A sync either creates pods or deletes pods, never both (manageJob). When
# parallelism is lowered, the pods that have come least far are deleted first:
# pending ones before running ones, not ready before ready, the youngest first
# (activePodsForRemoval, controller.ActivePods). They lose their finalizer before
# they are deleted, and so count neither as failed nor as succeeded
# (deleteJobPods).

cluster nodes=small:3

do hang

# There is room for three of the four pods; the fourth is Pending.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: elastic}
spec:
  completions: 10
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/elastic created

run 10s
----
10s: now

edit job/elastic
spec: {parallelism: 4}
----
job.batch/elastic edited

run 10s
----
20s: now

pods
----
elastic-9mfwz: created at 0s, Running
elastic-7zzhl: created at 0s, Running
elastic-zxwd7: created at 10s, Running
elastic-kx2fl: created at 10s, Pending

# From four to two: the pending one and the younger of the running ones go.

edit job/elastic
spec: {parallelism: 2}
----
job.batch/elastic edited

run 10s events
----
20s: SuccessfulDelete job/elastic: Deleted pod: elastic-kx2fl
20s: SuccessfulDelete job/elastic: Deleted pod: elastic-zxwd7
20s: Killing pod/elastic-zxwd7: Stopping container main
30s: now

pods
----
elastic-9mfwz: created at 0s, Running
elastic-7zzhl: created at 0s, Running

# From two to one and at once to three: the first sync deletes one, and only the
# next one creates.

edit job/elastic
spec: {parallelism: 1}
----
job.batch/elastic edited

run 0s
----
30s: now

edit job/elastic
spec: {parallelism: 3}
----
job.batch/elastic edited

run 10s
----
40s: now

why job/elastic from=20s
----
20s: spec.parallelism: 4 pods are active, 2 are desired: deleting 2
30s: spec.parallelism: 2 pods are active, 1 is desired: deleting 1
30s: spec.parallelism: 1 pod is active, 3 are desired: creating 2

show job/elastic status.active status.failed status.succeeded
----
status.active: 3
status.failed: none
status.succeeded: none
