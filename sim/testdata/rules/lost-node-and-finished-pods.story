# The logs of finished pods go with their node.
#
# The taint eviction controller deletes all pods of a node that is unreachable, also
# those that have ended (tainteviction: handleNodeUpdate). Those need no kubelet to be
# removed: they are gone at once, 350 s after the node fell silent. What the Job
# has counted stays counted.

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
