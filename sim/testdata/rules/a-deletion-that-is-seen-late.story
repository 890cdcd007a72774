# A pod that stops is as good as deleted.
#
# A controller that sees the past remembers which pods it has created and deleted, and does neither
# before it has seen all of that. A pod that only has its deletionTimestamp counts as deleted for that
# (updatePod: deletePod). So the new pod comes when the controller sees that two are wanted again, and
# not after the 30 s in which the old one ignores SIGTERM.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {ignore: true}}
----

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
watchLag: {job-controller: 1s}
steps:
- {at: 5s, scale: job/late, parallelism: 1}
- {at: 10s, scale: job/late, parallelism: 2}
---
apiVersion: batch/v1
kind: Job
metadata: {name: late}
spec:
  completions: 4
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/late created

run 1m
----
1m0s: now

pods
----
late-00002: created at 1s, Running
late-00003: created at 11s, Running

why job/late
----
1s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
6s: spec.parallelism: 2 pods are active, 1 is desired: deleting 1
11s: spec.parallelism: 1 pod is active, 2 are desired: creating 1
