# A pod fails if its nodeName refers to a node that does not exist.
#
# spec.nodeName bypasses the scheduler, and no kubelet starts the pod. The pod
# garbage collector checks every 20s. When it finds that the node is missing, it
# waits 40s, and then marks the pod as Failed and deletes it (gcOrphaned).
#
# The wait applies to the node, not to each pod. Here the check at 1m deletes the
# first pod, and also starts another 40s wait. The second pod is created at 1m10s,
# and fails when that wait ends at 1m40s.

cluster names=numbered

do succeed after 1m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: lost}
spec:
  backoffLimit: 1
  template:
    spec:
      restartPolicy: Never
      nodeName: nowhere
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/lost created

run events
----
0s: SuccessfulCreate job/lost: Created pod: lost-00001
1m10s: SuccessfulCreate job/lost: Created pod: lost-00002
1m41s: BackoffLimitExceeded job/lost: Job has reached the specified backoff limit
1m41s: now

show job/lost status
----
status:
  conditions:
  - lastProbeTime: "2026-01-01T00:01:41Z"
    lastTransitionTime: "2026-01-01T00:01:41Z"
    message: Job has reached the specified backoff limit
    reason: BackoffLimitExceeded
    status: "True"
    type: FailureTarget
  - lastProbeTime: "2026-01-01T00:01:41Z"
    lastTransitionTime: "2026-01-01T00:01:41Z"
    message: Job has reached the specified backoff limit
    reason: BackoffLimitExceeded
    status: "True"
    type: Failed
  failed: 2
  ready: 0
  startTime: "2026-01-01T00:00:00Z"
  terminating: 0
  uncountedTerminatedPods: {}

# If a node with that name joins in time, here at 30s, it runs the pod.

cluster names=numbered

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: east}]
steps: [{at: 30s, addNode: nowhere}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: found}
spec:
  template:
    spec:
      restartPolicy: Never
      nodeName: nowhere
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/found created

run events
----
0s: SuccessfulCreate job/found: Created pod: found-00001
30s: Pulling pod/found-00001: Pulling image "busybox:1.36"
30s: Pulled pod/found-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
30s: Created pod/found-00001: Container created
30s: Started pod/found-00001: Container started
1m31s: Completed job/found: Job completed
1m31s: now
