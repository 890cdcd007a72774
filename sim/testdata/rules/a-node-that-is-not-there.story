# A pod that names a node which is not there does not wait for ever.
#
# spec.nodeName passes the scheduler by, and no kubelet takes the pod. The pod garbage collector finds at a look that the
# node is missing, waits 40 s for it, and then fails and deletes the pod (gcOrphaned). The next pod may have less time,
# since the name is in quarantine still.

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

# A node of that name that comes in time has the pod.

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
