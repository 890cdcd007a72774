# Two pods for one task.
#
# "A Job with completions 1 and parallelism 1 runs its program once." Nearly
# always. Kubernetes cannot look into a machine that does not answer: it may be
# down, or it may only be cut off and still be at work. After a while it gives up
# on the pod there and makes another, and from then on two may run at once. The
# documentation warns of it (kubernetes.io/docs/concepts/workloads/controllers/job,
# "Handling Pod and container failures"). Programs must be able to stand that: take
# a lock, or make running twice harmless.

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

# One minute in, the network of its node breaks. The program runs on.

node lose east

# The node is missed after 50 s of silence (--node-monitor-grace-period): its pod
# counts as not ready. Then the pod is left alone for 300 s more
# (DefaultTolerationSeconds), and at 6m50s it is marked for deletion. The kubelet
# is cut off and does not see that, so the pod stays Terminating.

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

# In a Job, a pod that is being deleted counts as failed, whatever it may still be
# doing (podReplacementPolicy TerminatingOrFailed, the default). So another was
# made, on the other node: at once, because the delay of 10 s after a failure is
# counted from when the lost pod turned not ready, five minutes ago
# (getFinishedTime). Two programs now do the same work, and the Job knows of one
# active pod.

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

# At ten minutes the network is back. The kubelet of east learns that its pod was
# to be deleted, and stops it.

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
