# A Cluster document describes a simulated cluster and what happens to it.
#
# The document can be in the manifest's file or in a separate file, as in "jobsim
# run job.yaml cluster.yaml". Its steps are actions that jobsim performs at given
# times. Here the node "east" is disconnected from 1m to 10m, so two pods run the
# same task. ../basics/s06-two-pods-for-one-task.story shows the same scenario
# with the commands "node lose" and "node recover".

do succeed after 20m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: east, pods: 10}
- {name: west, pods: 10}
steps:
- {at: 1m, loseNode: east}
- {at: 10m, recoverNode: east}
---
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

run 9m
----
9m0s: now

pods wide
----
report-00001: created at 0s on east, Terminating
report-00002: created at 6m51s on west, Running

run
----
26m52s: now

pods wide
----
report-00002: created at 6m51s on west, Completed

# A step can also change a node's capacity. This node holds only one pod until
# 30s, so the second pod is Pending until then. See also
# ../basics/s05-no-room.story.

cluster

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: small, pods: 1}
steps:
- {at: 30s, setCapacity: small, pods: 2}
---
apiVersion: batch/v1
kind: Job
metadata: {name: pair}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/pair created

run events
----
0s: SuccessfulCreate job/pair: Created pod: pair-00001
0s: SuccessfulCreate job/pair: Created pod: pair-00002
0s: Scheduled pod/pair-00001: Successfully assigned default/pair-00001 to small
0s: FailedScheduling pod/pair-00002: 0/1 nodes are available: 1 Too many pods. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.
0s: Pulling pod/pair-00001: Pulling image "busybox:1.36"
0s: Pulled pod/pair-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/pair-00001: Container created
0s: Started pod/pair-00001: Container started
30s: Scheduled pod/pair-00002: Successfully assigned default/pair-00002 to small
30s: Pulled pod/pair-00002: Container image "busybox:1.36" already present on machine and can be accessed by the pod
30s: Created pod/pair-00002: Container created
30s: Started pod/pair-00002: Container started
1m31s: Completed job/pair: Job completed
1m31s: now

# jobsim reports all the errors in this document together. Each error gives the
# line, the field and what is wrong.

cluster

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes:
- {name: east, pods: many}
steps:
- {at: soon, loseNode: east}
- {at: 1m, loseNode: wets}
- {at: 2m, explode: east}
- {at: 3m, evict: job/report, resource: patience}
- {at: 4m, patch: job/report, with: {spec: {backofLimit: 3}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
STDIN:4: Cluster: nodes[0].pods: Invalid value: "many": must be a whole number from 0 to 2147483647
STDIN:6: Cluster: steps[0].at: Invalid value: "soon": must be a duration such as 90s, 10m, 2h30m or 7d
STDIN:7: Cluster: steps[1].loseNode: Unsupported value: "wets": there is no such node: supported values: "east"
STDIN:8: Cluster: steps[2].explode: Forbidden: unknown verb "explode": supported verbs: "suspend", "resume", "scale", "patch", "delete", "evict", "setCondition", "create", "addNode", "setCapacity", "labelNode", "taintNode", "untaintNode", "cordonNode", "uncordonNode", "loseNode", "recoverNode", "markOutOfService", "drainNode", "removeNode", "shutdownNode", "rebootNode", "restartKubelet", "setQuota", "removeQuota", "restartController", "stopController", "startController"
STDIN:9: Cluster: steps[3].resource: Unsupported value: "patience": supported values: "memory", "ephemeral-storage", "pids"
STDIN:10: Cluster: steps[4].with.spec.backofLimit: Invalid value: strict decoding error: unknown field "spec.backofLimit"; did you mean backoffLimit?

# A step that refers to an unknown Job is an error too.

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
steps:
- {at: 1m, suspend: job/rapport}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
STDIN:4: Cluster: steps[0].suspend: Invalid value: "job/rapport": there is no such object in namespace default: the manifests have job/report

# A Cluster document cannot be applied to a cluster that already contains objects.

job other
----
job.batch/other created

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
steps:
- {at: 1m, suspend: job/report}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
a Cluster document cannot change a cluster that is in use: start over with the cluster command, then apply the file again
