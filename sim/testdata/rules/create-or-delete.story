# If parallelism is lowered, the Job deletes the pods with the least progress.
#
# The controller deletes Pending pods before Running pods, unready pods before
# ready pods, and newer pods before older pods (activePodsForRemoval,
# controller.ActivePods). It removes their finalizers first, so they count as
# neither failed nor succeeded (deleteJobPods). A sync either creates pods or
# deletes pods, but never does both (manageJob).

cluster nodes=small:3

do hang

# The Job starts with two pods, and is scaled to four at 10s. The node holds only
# three pods, so the fourth stays Pending.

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

# Scaling from four to two deletes the Pending pod and the newest Running pod.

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

# Scale down to one, and then immediately up to three. One sync deletes a pod, and
# the next sync creates two.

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
