# If a whole zone is lost, its pods are evicted at the normal rate.
#
# If every node stops responding, the control plane itself may be disconnected, so
# Kubernetes evicts no pods. But if a node in another zone still responds,
# Kubernetes treats the loss of a zone as real (handleDisruption). Here all three
# nodes of zone "a" are lost at 1m. The first node is tainted 50s later, and its
# pod tolerates the taint for 300s, until 6m50s. The other nodes follow at the
# normal rate of one node every 10s.

cluster

do succeed after 20m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: a1, pods: 1, labels: {topology.kubernetes.io/zone: a}}
- {name: a2, pods: 1, labels: {topology.kubernetes.io/zone: a}}
- {name: a3, pods: 1, labels: {topology.kubernetes.io/zone: a}}
- {name: b1, labels: {topology.kubernetes.io/zone: b}}
steps:
- {at: 1m, loseNode: a1}
- {at: 1m, loseNode: a2}
- {at: 1m, loseNode: a3}
- {at: 20m, loseNode: b1}
---
apiVersion: batch/v1
kind: Job
metadata: {name: work}
spec:
  completions: 3
  parallelism: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/work created

run 6m
----
6m0s: now

run 2m events
----
6m50s: TaintManagerEviction pod/work-00001: Marking for deletion Pod default/work-00001
6m51s: SuccessfulCreate job/work: Created pod: work-00004
6m51s: Scheduled pod/work-00004: Successfully assigned default/work-00004 to b1
6m51s: Pulling pod/work-00004: Pulling image "busybox:1.36"
6m51s: Pulled pod/work-00004: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
6m51s: Created pod/work-00004: Container created
6m51s: Started pod/work-00004: Container started
7m0s: TaintManagerEviction pod/work-00002: Marking for deletion Pod default/work-00002
7m1s: SuccessfulCreate job/work: Created pod: work-00005
7m1s: Scheduled pod/work-00005: Successfully assigned default/work-00005 to b1
7m1s: Pulled pod/work-00005: Container image "busybox:1.36" already present on machine and can be accessed by the pod
7m1s: Created pod/work-00005: Container created
7m1s: Started pod/work-00005: Container started
7m10s: TaintManagerEviction pod/work-00003: Marking for deletion Pod default/work-00003
7m11s: SuccessfulCreate job/work: Created pod: work-00006
7m11s: Scheduled pod/work-00006: Successfully assigned default/work-00006 to b1
7m11s: Pulled pod/work-00006: Container image "busybox:1.36" already present on machine and can be accessed by the pod
7m11s: Created pod/work-00006: Container created
7m11s: Started pod/work-00006: Container started
8m0s: now

# At 20m, the only node of zone "b" is lost too. Now no node responds, so the
# replacement pods are not evicted.

run 20m events
----
20m50s: NodeNotReady pod/work-00004: Node is not ready
20m50s: NodeNotReady pod/work-00005: Node is not ready
20m50s: NodeNotReady pod/work-00006: Node is not ready
28m0s: now

pods wide
----
work-00001: created at 0s on a1, Terminating
work-00002: created at 0s on a2, Terminating
work-00003: created at 0s on a3, Terminating
work-00004: created at 6m51s on b1, Running
work-00005: created at 7m1s on b1, Running
work-00006: created at 7m11s on b1, Running
