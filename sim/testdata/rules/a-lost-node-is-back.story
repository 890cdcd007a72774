# When a lost node reconnects, its kubelet reports before its taint is removed.
#
# The node "east" is disconnected at 5s, so the control plane does not see its pod
# finish at 10s. The node also has a maintenance taint, which the pod tolerates
# for 400s. The pod's eviction is therefore scheduled for 6m40s, and the node's
# later unreachable taint does not change that time. After the eviction, the pod
# stays Terminating.

cluster

do succeed after 10s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: east, taints: ["maintenance:NoExecute"]}
- {name: west, unschedulable: true}
steps:
- {at: 5s, loseNode: east}
- {at: 10m, recoverNode: east}
---
apiVersion: v1
kind: Pod
metadata: {name: patient}
spec:
  restartPolicy: Never
  tolerations: [{key: maintenance, operator: Exists, effect: NoExecute, tolerationSeconds: 400}]
  containers: [{name: main, image: busybox:1.36}]
----
pod/patient created

run 9m events
----
0s: Scheduled pod/patient: Successfully assigned default/patient to east
0s: Pulling pod/patient: Pulling image "busybox:1.36"
0s: Pulled pod/patient: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/patient: Container created
0s: Started pod/patient: Container started
55s: NodeNotReady pod/patient: Node is not ready
6m40s: TaintManagerEviction pod/patient: Marking for deletion Pod default/patient
9m0s: now

pods wide
----
patient: created at 0s on east, Terminating

# The node reconnects at 10m, and its kubelet immediately removes the finished
# pod. Only then does the control plane remove the node's unreachable taint. No
# eviction is left to cancel, so there is no "Cancelling deletion" event.
run 10m events
----
19m0s: now

pods
----
