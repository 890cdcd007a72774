# Finished pods and their logs can disappear when their node is lost.
#
# The taint eviction controller also deletes the finished pods of an unreachable
# node (handleNodeUpdate in tainteviction). If the other nodes are healthy, it
# does so 350s after the node stops responding: 50s until the node is tainted,
# plus the default toleration of 300s. Removing a finished pod needs no
# confirmation from the kubelet, so the pod disappears immediately. The Job's
# status does not change.

cluster nodes=east:10,west:10

do succeed after 10s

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
report-2mzrw: created at 0s on east, Completed

node lose east

run 349s events
----
6m49s: now

pods wide
----
report-2mzrw: created at 0s on east, Completed

run 1s events
----
6m50s: TaintManagerEviction pod/report-2mzrw: Marking for deletion Pod default/report-2mzrw
6m50s: now

pods
----

kubectl get jobs
----
NAME     STATUS     COMPLETIONS   DURATION   AGE
report   Complete   1/1           11s        6m50s
