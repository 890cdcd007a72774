# A node that is lost takes pods for another 50 s.
#
# The scheduler goes by the taint node.kubernetes.io/unreachable, which a node gets
# when it has been silent for 50 s (--node-monitor-grace-period). Until then it looks
# like any other. A pod that is bound to it does not start, and the Job waits for it
# until it is evicted, 300 s after the taint.

cluster nodes=east:1,west:10

do succeed after 10s

node lose east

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

run 5m49s events
----
0s: SuccessfulCreate job/report: Created pod: report-2mzrw
0s: Scheduled pod/report-2mzrw: Successfully assigned default/report-2mzrw to east
5m49s: now

pods wide
----
report-2mzrw: created at 0s on east, Pending

run 30s events
----
5m50s: TaintManagerEviction pod/report-2mzrw: Marking for deletion Pod default/report-2mzrw
6m0s: SuccessfulCreate job/report: Created pod: report-k2g4g
6m0s: Scheduled pod/report-k2g4g: Successfully assigned default/report-k2g4g to west
6m0s: Pulling pod/report-k2g4g: Pulling image "busybox:1.36"
6m0s: Pulled pod/report-k2g4g: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
6m0s: Created pod/report-k2g4g: Container created
6m0s: Started pod/report-k2g4g: Container started
6m19s: now

pods wide
----
report-2mzrw: created at 0s on east, Terminating
report-k2g4g: created at 6m0s on west, Completed

# The Job has its success and is not Complete: for that no pod may be terminating any
# more. It waits until the node is back, whose kubelet learns of a pod that was to be
# deleted.

kubectl get jobs
----
NAME     STATUS               COMPLETIONS   DURATION   AGE
report   SuccessCriteriaMet   1/1           6m19s      6m19s

node recover east

run events
----
6m20s: Completed job/report: Job completed
6m20s: now

pods
----
report-k2g4g: created at 6m0s, Completed
