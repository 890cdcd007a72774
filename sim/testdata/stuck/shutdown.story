# A node shuts down. Its pod fails with DisruptionTarget, which the policy ignores, and is deleted
# five minutes later.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: tiles
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 120
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: spot}, {name: other}]
steps: [{at: 5m, shutdownNode: spot}]
----

run 9m
----

pods wide
----

show pod/tiles-00001 status.phase status.reason
----

run 2m
----

pods wide
----

run
----

result
----

expect status=Complete failed=0
----

# Without a policy, the shutdown counts as a failure.

cluster names=numbered nodes=a,b

do succeed after 30m

job pi never limit=0
----

at 1m node shutdown a grace=10s
----

run
----

result
----
