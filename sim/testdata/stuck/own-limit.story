# A pod over its own storage limit gets no DisruptionTarget, so the policy does not ignore it.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: scratch
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
        resources: {limits: {ephemeral-storage: 1Gi}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
steps: [{at: 2m, evict: pod/scratch-00001, resource: ephemeral-storage, ownLimit: true}]
----
job.batch/scratch created

run
----
2m1s: now

result
----
Job scratch failed after 2m1s: BackoffLimitExceeded.
Pod scratch-00001 failed: the kubelet evicted the pod for exceeding its own storage limit, which sets no DisruptionTarget condition (Pod ephemeral local storage usage exceeds the total limit of containers 1Gi). No podFailurePolicy rule matches, so this counts as a failure.
With 1 failed pod, the Job exceeded its backoffLimit of 0.

expect status=Failed reason=BackoffLimitExceeded
----

# The shell has a command for the same eviction.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: scratch
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
        resources: {limits: {ephemeral-storage: 1Gi}}
----
job.batch/scratch created

run 1m
----
1m0s: now

evict job/scratch ownlimit
----
pod/scratch-00001 evicted

run
----
1m1s: now

expect status=Failed
----
