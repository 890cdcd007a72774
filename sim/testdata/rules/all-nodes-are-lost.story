# If all nodes are lost, Kubernetes stops evicting pods from unreachable nodes.
#
# If no node responds, the likely cause is that the control plane cannot reach
# them. The node lifecycle controller therefore stops evicting pods, and cancels
# pending evictions (handleDisruption). A Job keeps waiting for its pods. The same
# applies if a cluster loses its only node.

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

# The pod on "east" is due to be evicted at 6m50s, 300s after its node was marked
# not ready. The second node is lost at 3m. The controller notices that 50s later,
# and cancels the eviction.

node lose west

run 14m events
----
3m50s: TaintManagerEviction pod/report-2mzrw: Cancelling deletion of Pod default/report-2mzrw
17m0s: now

pods wide
----
report-2mzrw: created at 0s on east, Running

# When "west" reconnects, evictions resume. The controller taints "east" again 10s
# later, and the pod tolerates the taint for 300s. The pod would be evicted at
# 22m10s, but "east" reconnects at 21m. The pod has succeeded in the meantime, so
# the Job completes.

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
