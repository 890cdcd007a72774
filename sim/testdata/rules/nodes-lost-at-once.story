# If several nodes are lost at once, their pods are evicted one node at a time.
#
# The node lifecycle controller adds the NoExecute taint to one node every 10s
# (--node-eviction-rate). Each node's pods are evicted 300s after that.
#
# If at least three nodes and at least 55% of a zone are lost, but not the whole
# zone, the controller stops adding the taint (--unhealthy-zone-threshold). In a
# zone of more than 50 nodes, it slows down to one node every 100s instead. Here
# all five nodes are in one zone.

cluster nodes=a:1,b:1,c:1,d:1,e:1

do succeed after 20m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  completions: 3
  parallelism: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run 1m
----
1m0s: now

node lose a

node lose b

run 5m55s events
----
1m50s: NodeNotReady pod/report-2mzrw: Node is not ready
1m50s: NodeNotReady pod/report-k2g4g: Node is not ready
6m50s: TaintManagerEviction pod/report-2mzrw: Marking for deletion Pod default/report-2mzrw
6m51s: SuccessfulCreate job/report: Created pod: report-44lx7
6m51s: Scheduled pod/report-44lx7: Successfully assigned default/report-44lx7 to d
6m51s: Pulling pod/report-44lx7: Pulling image "busybox:1.36"
6m51s: Pulled pod/report-44lx7: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
6m51s: Created pod/report-44lx7: Container created
6m51s: Started pod/report-44lx7: Container started
6m55s: now

run 10s events
----
7m0s: TaintManagerEviction pod/report-k2g4g: Marking for deletion Pod default/report-k2g4g
7m1s: SuccessfulCreate job/report: Created pod: report-5f2vm
7m1s: Scheduled pod/report-5f2vm: Successfully assigned default/report-5f2vm to e
7m1s: Pulling pod/report-5f2vm: Pulling image "busybox:1.36"
7m1s: Pulled pod/report-5f2vm: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
7m1s: Created pod/report-5f2vm: Container created
7m1s: Started pod/report-5f2vm: Container started
7m5s: now

# The Job has replaced both pods. Now the node "d", which runs a replacement, is
# lost too. Three of the five nodes are down, so the pod on "d" is not evicted.

run 30s
----
7m35s: now

node lose d

run 10m events
----
8m25s: NodeNotReady pod/report-44lx7: Node is not ready
17m35s: now

pods wide
----
report-2mzrw: created at 0s on a, Terminating
report-k2g4g: created at 0s on b, Terminating
report-jfkq7: created at 0s on c, Running
report-44lx7: created at 6m51s on d, Running
report-5f2vm: created at 7m1s on e, Running
