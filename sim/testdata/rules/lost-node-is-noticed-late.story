# The scheduler keeps assigning pods to a lost node for 50s.
#
# A node gets the taint node.kubernetes.io/unreachable only after 50s without a
# heartbeat (--node-monitor-grace-period). Until then, the scheduler treats it as
# healthy. A pod that is bound to the node stays Pending, and its Job waits until
# the pod is evicted. Here that happens 300s after the node is tainted.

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

# The replacement pod has succeeded, but the Job cannot become Complete while the
# first pod is terminating. The Job completes after the node reconnects and its
# kubelet confirms the deletion.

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
