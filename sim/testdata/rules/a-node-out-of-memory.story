# After a node runs out of memory, a taint keeps new pods away for five minutes.
#
# When the kubelet evicts a pod for lack of memory, it sets the node condition
# MemoryPressure. The node lifecycle controller then adds the taint
# node.kubernetes.io/memory-pressure. Both remain for five minutes after the
# shortage ends (evictionPressureTransitionPeriod). This cluster has only one
# node, so after an eviction at 1m, the replacement pod stays Pending until 6m.

cluster

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
steps:
- {at: 1m, evict: pod/plain-00001, resource: memory}
---
apiVersion: batch/v1
kind: Job
metadata: {name: plain}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/plain created

run 2m events
----
0s: SuccessfulCreate job/plain: Created pod: plain-00001
0s: Scheduled pod/plain-00001: Successfully assigned default/plain-00001 to node-1
0s: Pulling pod/plain-00001: Pulling image "busybox:1.36"
0s: Pulled pod/plain-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/plain-00001: Container created
0s: Started pod/plain-00001: Container started
1m0s: Evicted pod/plain-00001: The node was low on resource: memory. 
1m0s: Killing pod/plain-00001: Stopping container main
1m10s: SuccessfulCreate job/plain: Created pod: plain-00002
1m10s: FailedScheduling pod/plain-00002: 0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
2m0s: now

kubectl get nodes -o jsonpath={.items[0].spec.taints}{.items[0].status.conditions}
----
[{"effect":"NoSchedule","key":"node.kubernetes.io/memory-pressure"}][{"status":"True","type":"Ready"},{"status":"True","type":"MemoryPressure"}]

# A pod that tolerates the taint is scheduled immediately.
apply
apiVersion: v1
kind: Pod
metadata: {name: tolerant}
spec:
  tolerations: [{key: node.kubernetes.io/memory-pressure, operator: Exists}]
  containers: [{name: main, image: busybox:1.36}]
----
pod/tolerant created

run 10m events
----
2m0s: Scheduled pod/tolerant: Successfully assigned default/tolerant to node-1
2m0s: Pulled pod/tolerant: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2m0s: Created pod/tolerant: Container created
2m0s: Started pod/tolerant: Container started
6m0s: Scheduled pod/plain-00002: Successfully assigned default/plain-00002 to node-1
6m0s: Pulled pod/plain-00002: Container image "busybox:1.36" already present on machine and can be accessed by the pod
6m0s: Created pod/plain-00002: Container created
6m0s: Started pod/plain-00002: Container started
12m0s: now
