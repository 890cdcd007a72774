# A pod needs a node that has all it requests.
#
# The scheduler adds up what the pods on a node have requested, not what they use. A pod
# counts with the requests of its containers and sidecars together, or with those of an init
# container, if that needs more (upstream: PodRequests). One that would exceed what a node
# has waits, and its Job with it.

cluster

do succeed after 1m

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

# The place of the first pod that ends is the third one's.

run 2m

pods wide
----
report-00001: created at 0s on small, Completed
report-00002: created at 0s on small, Completed
report-00003: created at 0s on small, Completed

# A limit is the request of a container that has none. This one asks for more than any node
# has: no other pod that ends would help, and after five minutes a node grows.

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
