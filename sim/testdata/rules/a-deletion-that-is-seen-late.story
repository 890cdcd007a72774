# The Job controller considers a deletion done once the pod is terminating.
#
# The controller's cache can lag, here by 1s. After the controller creates or
# deletes pods, it therefore waits to see those changes before it creates or
# deletes more. For a deletion, it only needs to see the pod's deletionTimestamp
# (updatePod calls deletePod).
#
# Here parallelism drops to 1 at 5s, and the controller deletes a pod at 6s. That
# pod ignores SIGTERM, and takes 30s to stop. Parallelism returns to 2 at 10s. The
# controller creates a new pod at 11s, without waiting for the old pod to
# disappear.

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
