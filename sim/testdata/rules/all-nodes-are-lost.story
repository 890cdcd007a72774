# Where all nodes are lost, nothing is evicted.
#
# Nodes that are silent all at once are hardly all broken: it is the control plane that
# cannot reach them. So the node controller evicts nobody then, and takes back what it had
# begun (nodelifecycle: handleDisruption). A Job waits for its pods, however long it takes.
# That is also so in a cluster of one node.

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

node lose east

run 2m events
----
1m50s: NodeNotReady pod/report-2mzrw: Node is not ready
3m0s: now

# The second node is lost while the pod still has more than three minutes.

node lose west

run 14m events
----
3m50s: TaintManagerEviction pod/report-2mzrw: Cancelling deletion of Pod default/report-2mzrw
17m0s: now

pods wide
----
report-2mzrw: created at 0s on east, Running

# One node is back, the other is not. Its pod has all its time anew: it would be evicted in
# 310 s. The other node is back before that, and its pod has ended meanwhile.

node recover west

run 4m events
----
21m0s: now

node recover east

run events
----
21m1s: Completed job/report: Job completed
21m1s: now

kubectl get jobs
----
NAME     STATUS     COMPLETIONS   DURATION   AGE
report   Complete   1/1           21m        21m
