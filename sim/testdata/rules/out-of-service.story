# The out-of-service taint removes the pods of a node that is powered off.
#
# The pods of a lost node normally stay in the API, because they may still be
# running. An administrator who knows that the machine is off can add the taint
# node.kubernetes.io/out-of-service. Pods that do not tolerate the taint are then
# evicted immediately, and the pod garbage collector force-deletes them at its
# next check (gcTerminating).
#
# Here the step markOutOfService adds the taint at 2m, and the pod "plain" is
# removed. The pod "stubborn" tolerates the taint, so it stays until a user
# deletes it at 5m.

cluster

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: east}, {name: west, unschedulable: true}]
steps:
- {at: 10s, loseNode: east}
- {at: 2m, markOutOfService: east}
- {at: 5m, delete: pod/stubborn}
---
apiVersion: v1
kind: Pod
metadata: {name: plain}
spec: {containers: [{name: main, image: busybox:1.36}]}
---
apiVersion: v1
kind: Pod
metadata: {name: stubborn}
spec:
  tolerations: [{operator: Exists, effect: NoExecute}]
  containers: [{name: main, image: busybox:1.36}]
----
pod/plain created
pod/stubborn created

run 3m
----
3m0s: now

pods wide
----
stubborn: created at 0s on east, Running

run 2m30s
----
5m30s: now

pods wide
----

# The next cluster adds the taint with a taintNode step, in the form that the
# Kubernetes documentation gives. The taint's value does not matter, and the taint
# can be added after the node is marked not ready. This Job has
# podReplacementPolicy Failed, so it replaces its pod only after the pod garbage
# collector marks the pod as Failed. The collector checks every 20s, so that
# happens at 3m20s.

cluster

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: east}, {name: west}]
steps:
- {at: 1m, loseNode: east}
- {at: 3m5s, taintNode: east, taints: "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"}
---
apiVersion: batch/v1
kind: Job
metadata: {name: work}
spec:
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/work created

run 5m events
----
0s: SuccessfulCreate job/work: Created pod: work-00001
0s: Scheduled pod/work-00001: Successfully assigned default/work-00001 to east
0s: Pulling pod/work-00001: Pulling image "busybox:1.36"
0s: Pulled pod/work-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/work-00001: Container created
0s: Started pod/work-00001: Container started
1m50s: NodeNotReady pod/work-00001: Node is not ready
3m5s: TaintManagerEviction pod/work-00001: Cancelling deletion of Pod default/work-00001
3m5s: TaintManagerEviction pod/work-00001: Marking for deletion Pod default/work-00001
3m21s: SuccessfulCreate job/work: Created pod: work-00002
3m21s: Scheduled pod/work-00002: Successfully assigned default/work-00002 to west
3m21s: Pulling pod/work-00002: Pulling image "busybox:1.36"
3m21s: Pulled pod/work-00002: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
3m21s: Created pod/work-00002: Container created
3m21s: Started pod/work-00002: Container started
5m0s: now

pods wide
----
work-00002: created at 3m21s on west, Running
