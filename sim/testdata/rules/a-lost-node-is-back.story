# A node that is back has its say before the taints are looked at.
#
# A pod that ended on a lost node, and was to be deleted meanwhile, is gone as soon as its kubelet
# answers. Only then the control plane takes the taint off the node, so that there is no eviction left to
# cancel. Here the node has a taint of its own, which the pod tolerates for a while.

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

run 10m events
----
19m0s: now

pods
----
