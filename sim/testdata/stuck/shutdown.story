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
job.batch/tiles created

run 9m
----
9m0s: now

pods wide
----
tiles-00001: created at 0s on spot, Error
tiles-00002: created at 5m10s on other, Running

show pod/tiles-00001 status.phase status.reason
----
status.phase: Failed
status.reason: Terminated

run 2m
----
11m0s: now

pods wide
----
tiles-00002: created at 5m10s on other, Running

run
----
35m11s: now

result
----
Job tiles completed after 35m11s: 1 pod succeeded.
Pod tiles-00001 failed: node spot shut down, which terminated the pod. Rule 0 of the podFailurePolicy (Ignore on condition DisruptionTarget) keeps this from counting as a failure.
The Job controller waited 10s before the replacement pod (back-off).

expect status=Complete failed=0
----

# Without a policy, the shutdown counts as a failure.

cluster names=numbered nodes=a,b

do succeed after 30m

job pi never limit=0
----
job.batch/pi created

at 1m node shutdown a grace=10s
----

run
----
1m0s: node shutdown a grace=10s
1m1s: now

result
----
Job pi failed after 1m1s: BackoffLimitExceeded.
Pod pi-00001 failed: node a shut down, which terminated the pod.
With 1 failed pod, the Job exceeded its backoffLimit of 0.
