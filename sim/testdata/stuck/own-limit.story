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

run
----

result
----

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

run 1m
----

evict job/scratch ownlimit
----

run
----

expect status=Failed
----
