# A Job with completions 1 and parallelism 1 can run two pods at once.
#
# If a node stops responding, Kubernetes cannot tell whether the node is down or
# only disconnected. After a while, it gives up on the node's pod and creates a
# replacement, although the first pod may still be running. The documentation
# warns of this (kubernetes.io/docs/concepts/workloads/controllers/job, "Handling
# Pod and container failures"). A program must therefore take a lock, or be safe
# to run twice.

cluster nodes=east:10,west:10

do succeed after 20m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run 1m
----
1m0s: now

pods wide
----
report-2mzrw: created at 0s on east, Running

# At 1m, "node lose" disconnects the pod's node from the API server. The program
# keeps running.

node lose east

# After 50s without a heartbeat, the node and its pod are marked not ready
# (--node-monitor-grace-period). The pod tolerates this for 300s
# (DefaultTolerationSeconds), and is marked for deletion at 6m50s. The
# disconnected kubelet does not see the deletion, so the pod stays Terminating.

run 6m events
----
1m50s: NodeNotReady pod/report-2mzrw: Node is not ready
6m50s: TaintManagerEviction pod/report-2mzrw: Marking for deletion Pod default/report-2mzrw
6m51s: SuccessfulCreate job/report: Created pod: report-k2g4g
6m51s: Scheduled pod/report-k2g4g: Successfully assigned default/report-k2g4g to west
6m51s: Pulling pod/report-k2g4g: Pulling image "busybox:1.36"
6m51s: Pulled pod/report-k2g4g: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
6m51s: Created pod/report-k2g4g: Container created
6m51s: Started pod/report-k2g4g: Container started
7m0s: now

pods wide
----
report-2mzrw: created at 0s on east, Terminating
report-k2g4g: created at 6m51s on west, Running

# With the default podReplacementPolicy, TerminatingOrFailed, a terminating pod
# counts as failed even if it is still running. The Job therefore created a
# replacement, which runs on the other node. The 10s back-off had already passed,
# because it counts from when the first pod became not ready (getFinishedTime).
# Two programs are now doing the same work, but the Job reports one active pod.

show job/report status.active status.terminating status.failed
----
status.active: 1
status.terminating: 1
status.failed: 1

why job/report
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6m51s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6m51s: tracking finalizers: pod report-2mzrw counts as failed: the totals are 0 succeeded and 1 failed

# At 10m, the node "east" reconnects. Its kubelet sees that the first pod was
# deleted, and stops it.

run 3m
----
10m0s: now

node recover east

run events
----
10m0s: Killing pod/report-2mzrw: Stopping container main
26m52s: Completed job/report: Job completed
26m52s: now

pods
----
report-k2g4g: created at 6m51s, Completed

kubectl describe job report | grep Statuses
----
Pods Statuses:    0 Active (0 Ready) / 1 Succeeded / 1 Failed
