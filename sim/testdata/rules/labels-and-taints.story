# Node labels and taints restrict where a pod can run.
#
# A nodeSelector or a required nodeAffinity lists the labels that the pod's node
# must have. A NoSchedule taint keeps away the pods that do not tolerate it. To
# dedicate a node to certain pods, use both: the taint keeps other pods off the
# node, and the selector keeps these pods off other nodes.

cluster

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: plain, labels: {disk: slow}}
- {name: gpu, labels: {disk: fast}, resources: {nvidia.com/gpu: 1}, taints: ["team=ml:NoSchedule"]}
steps:
- {at: 30s, labelNode: plain, labels: {disk: fast}}
- {at: 3m, taintNode: plain, taints: "maintenance:NoExecute"}
- {at: 10m, untaintNode: plain, taints: maintenance}
---
apiVersion: batch/v1
kind: Job
metadata: {name: stranger}
spec:
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {disk: fast}
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {disk: fast}
      tolerations: [{key: team, value: ml, effect: NoSchedule}]
      containers: [{name: main, image: train:1, resources: {limits: {nvidia.com/gpu: 1}}}]
----
job.batch/stranger created
job.batch/train created

# Both Jobs need disk=fast, but only "train" tolerates the taint of the node
# "gpu". The pod of "stranger" waits until the node "plain" gets that label at
# 30s.

run 2m events
----
0s: SuccessfulCreate job/stranger: Created pod: stranger-00001
0s: SuccessfulCreate job/train: Created pod: train-00001
0s: FailedScheduling pod/stranger-00001: 0/2 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) had untolerated taint(s). preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.
0s: Scheduled pod/train-00001: Successfully assigned default/train-00001 to gpu
0s: Pulling pod/train-00001: Pulling image "train:1"
0s: Pulled pod/train-00001: Successfully pulled image "train:1" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/train-00001: Container created
0s: Started pod/train-00001: Container started
30s: Scheduled pod/stranger-00001: Successfully assigned default/stranger-00001 to plain
30s: Pulling pod/stranger-00001: Pulling image "busybox:1.36"
30s: Pulled pod/stranger-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
30s: Created pod/stranger-00001: Container created
30s: Started pod/stranger-00001: Container started
1m1s: Completed job/train: Job completed
1m31s: Completed job/stranger: Job completed
2m0s: now

kubectl get nodes -l disk=fast
----
NAME    STATUS   ROLES    AGE   VERSION
gpu     Ready    <none>   2m    v1.37.4
plain   Ready    <none>   2m    v1.37.4

# At 3m, "plain" gets a NoExecute taint, which evicts the pods that do not
# tolerate it, even finished pods. The pods of the Job "long" tolerate that taint
# for 60s. The scheduler ignores this time limit, so each replacement is scheduled
# on "plain" again, and evicted a minute later. This repeats until the taint is
# removed at 10m.

do succeed after 20m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: long}
spec:
  template:
    spec:
      restartPolicy: Never
      tolerations: [{key: maintenance, operator: Exists, effect: NoExecute, tolerationSeconds: 60}]
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/long created

run 9m events
----
2m0s: SuccessfulCreate job/long: Created pod: long-00001
2m0s: Scheduled pod/long-00001: Successfully assigned default/long-00001 to plain
2m0s: Pulled pod/long-00001: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2m0s: Created pod/long-00001: Container created
2m0s: Started pod/long-00001: Container started
3m0s: TaintManagerEviction pod/stranger-00001: Marking for deletion Pod default/stranger-00001
4m0s: TaintManagerEviction pod/long-00001: Marking for deletion Pod default/long-00001
4m0s: Killing pod/long-00001: Stopping container main
4m10s: SuccessfulCreate job/long: Created pod: long-00002
4m10s: Scheduled pod/long-00002: Successfully assigned default/long-00002 to plain
4m10s: Pulled pod/long-00002: Container image "busybox:1.36" already present on machine and can be accessed by the pod
4m10s: Created pod/long-00002: Container created
4m10s: Started pod/long-00002: Container started
5m10s: TaintManagerEviction pod/long-00002: Marking for deletion Pod default/long-00002
5m10s: Killing pod/long-00002: Stopping container main
5m30s: SuccessfulCreate job/long: Created pod: long-00003
5m30s: Scheduled pod/long-00003: Successfully assigned default/long-00003 to plain
5m30s: Pulled pod/long-00003: Container image "busybox:1.36" already present on machine and can be accessed by the pod
5m30s: Created pod/long-00003: Container created
5m30s: Started pod/long-00003: Container started
6m30s: TaintManagerEviction pod/long-00003: Marking for deletion Pod default/long-00003
6m30s: Killing pod/long-00003: Stopping container main
7m10s: SuccessfulCreate job/long: Created pod: long-00004
7m10s: Scheduled pod/long-00004: Successfully assigned default/long-00004 to plain
7m10s: Pulled pod/long-00004: Container image "busybox:1.36" already present on machine and can be accessed by the pod
7m10s: Created pod/long-00004: Container created
7m10s: Started pod/long-00004: Container started
8m10s: TaintManagerEviction pod/long-00004: Marking for deletion Pod default/long-00004
8m10s: Killing pod/long-00004: Stopping container main
9m30s: SuccessfulCreate job/long: Created pod: long-00005
9m30s: Scheduled pod/long-00005: Successfully assigned default/long-00005 to plain
9m30s: Pulled pod/long-00005: Container image "busybox:1.36" already present on machine and can be accessed by the pod
9m30s: Created pod/long-00005: Container created
9m30s: Started pod/long-00005: Container started
10m0s: TaintManagerEviction pod/long-00005: Cancelling deletion of Pod default/long-00005
11m0s: now

pods wide
----
train-00001: created at 0s on gpu, Completed
long-00005: created at 9m30s on plain, Running
