# A FailedScheduling message can still count a node that was removed.
#
# The message changes only when the scheduler retries the pending pod. If the pod
# is waiting for capacity, removing a node triggers no retry. Deleting a scheduled
# pod does, even if that frees no usable capacity. The pods of a removed node are
# deleted 40s to 60s later (gcOrphaned).
#
# Here the node "west" is removed at 5s. The message says "0/2 nodes" until that
# node's pod is deleted at 1m, and then says "0/1 nodes".

cluster

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: east, pods: 1}, {name: west, pods: 1}]
steps:
- {at: 5s, removeNode: west}
---
apiVersion: batch/v1
kind: Job
metadata: {name: trio}
spec:
  completions: 3
  parallelism: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/trio created

run 59s
----
59s: now

kubectl get events --field-selector reason=FailedScheduling
----
LAST SEEN   TYPE      REASON             OBJECT           MESSAGE
59s         Warning   FailedScheduling   pod/trio-00003   0/2 nodes are available: 2 Too many pods. preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.

run 2s
----
1m1s: now

kubectl get events --field-selector reason=FailedScheduling
----
LAST SEEN   TYPE      REASON             OBJECT           MESSAGE
61s         Warning   FailedScheduling   pod/trio-00003   0/2 nodes are available: 2 Too many pods. preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.
1s          Warning   FailedScheduling   pod/trio-00003   0/1 nodes are available: 1 Too many pods. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.
