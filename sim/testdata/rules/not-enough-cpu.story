# A pod stays Pending until a node can satisfy its resource requests.
#
# The scheduler adds up the requests of a node's pods, not their actual usage. A
# pod's request is the sum for its containers and sidecars, or the amount needed
# while an init container runs, if that is larger (PodRequests).
#
# Each pod here requests one CPU, including its sidecar. Two pods fit on the node
# "small" and none fits on "tiny", so the third pod waits.

cluster

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: proxy, run: hang}
- {container: "*", run: succeed after 1m}
----

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: small, cpu: 2, memory: 4Gi}
- {name: tiny, cpu: 500m, memory: 8Gi}
steps:
- {at: 5m, setCapacity: tiny, cpu: 4}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  completions: 3
  parallelism: 3
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - {name: proxy, image: proxy:1, restartPolicy: Always, resources: {requests: {cpu: 250m}}}
      containers:
      - {name: main, image: busybox:1.36, resources: {requests: {cpu: 750m, memory: 1Gi}}}
----
job.batch/report created

run 30s

pods wide
----
report-00001: created at 0s on small, Running
report-00002: created at 0s on small, Running
report-00003: created at 0s on , Pending

kubectl events --for pod/report-00003
----
LAST SEEN   TYPE      REASON             OBJECT             MESSAGE
30s         Warning   FailedScheduling   Pod/report-00003   0/2 nodes are available: 2 Insufficient cpu. preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling.

# The third pod is scheduled on "small" as soon as another pod finishes.

run 2m

pods wide
----
report-00001: created at 0s on small, Completed
report-00002: created at 0s on small, Completed
report-00003: created at 0s on small, Completed

# If a container has a limit but no request, the request defaults to the limit.
# This pod needs three CPUs, so it would not fit even on an empty node. It waits
# until "tiny" grows to four CPUs at 5m.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: heavy}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: main, image: busybox:1.36, resources: {limits: {cpu: 3, memory: 6Gi}}}
----
job.batch/heavy created

run events
----
2m30s: SuccessfulCreate job/heavy: Created pod: heavy-00001
2m30s: FailedScheduling pod/heavy-00001: 0/2 nodes are available: 1 Insufficient memory, 2 Insufficient cpu. preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.
5m0s: Scheduled pod/heavy-00001: Successfully assigned default/heavy-00001 to tiny
5m0s: Pulling pod/heavy-00001: Pulling image "busybox:1.36"
5m0s: Pulled pod/heavy-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
5m0s: Created pod/heavy-00001: Container created
5m0s: Started pod/heavy-00001: Container started
6m1s: Completed job/heavy: Job completed
6m1s: now
