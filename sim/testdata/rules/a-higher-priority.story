# A pod with a higher priority can preempt a pod with a lower priority.
#
# If a pod fits on no node, the scheduler looks for lower-priority pods whose
# removal would make it fit. It deletes only as many as it needs, prefers the
# lowest priorities, and reserves the capacity while they stop. A Job counts a
# preempted pod as a failure, unless its podFailurePolicy ignores the condition
# DisruptionTarget.
#
# Here the Job "nightly" has such a policy, and fills the node. At 1m, the urgent
# Job "report" preempts one of its pods.

cluster

do succeed after 5m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: node-1, cpu: 2}
priorityClasses:
- {name: urgent, value: 1000}
- {name: patient, value: 1000, preemptionPolicy: Never}
---
apiVersion: batch/v1
kind: Job
metadata: {name: nightly}
spec:
  completions: 2
  parallelism: 2
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: 1}}}]
----
job.batch/nightly created

run 1m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      priorityClassName: urgent
      containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: 1}}}]
----
job.batch/report created

run 0s events
----
1m0s: SuccessfulCreate job/report: Created pod: report-00001
1m0s: Preempted pod/nightly-00002: Preempted by pod c1589ea3-0f0a-4d58-bdf6-66a208a60b09 on node node-1
1m0s: FailedScheduling pod/report-00001: 0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node node-1, preempting 1 victims
1m0s: Killing pod/nightly-00002: Stopping container main
1m0s: Scheduled pod/report-00001: Successfully assigned default/report-00001 to node-1
1m0s: Pulled pod/report-00001: Container image "busybox:1.36" already present on machine and can be accessed by the pod
1m0s: Created pod/report-00001: Container created
1m0s: Started pod/report-00001: Container started
1m0s: now

kubectl get pods -o wide
----
NAME            READY   STATUS    RESTARTS   AGE   IP       NODE     NOMINATED NODE   READINESS GATES
nightly-00001   1/1     Running   0          60s   <none>   node-1   <none>           <none>
nightly-00002   0/1     Error     0          60s   <none>   node-1   <none>           <none>
report-00001    1/1     Running   0          0s    <none>   node-1   <none>           <none>

run 1m5s events
----
1m10s: SuccessfulCreate job/nightly: Created pod: nightly-00003
1m10s: FailedScheduling pod/nightly-00003: 0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.
2m5s: now

# The Job "audit" has a high priority with preemptionPolicy Never, so its pod
# preempts nothing. When capacity becomes free at 5m, that pod is scheduled ahead
# of nightly-00003, which has waited longer.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: audit}
spec:
  template:
    spec:
      restartPolicy: Never
      priorityClassName: patient
      containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: 1}}}]
----
job.batch/audit created

run

pods wide
----
nightly-00001: created at 0s on node-1, Completed
report-00001: created at 1m0s on node-1, Completed
nightly-00003: created at 1m10s on node-1, Completed
audit-00001: created at 2m5s on node-1, Completed

kubectl get jobs
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
audit     Complete   1/1           7m56s      8m56s
nightly   Complete   2/2           11m        11m
report    Complete   1/1           5m1s       10m

# If the PriorityClass does not exist, the Job cannot create its pod. The error
# appears in the Job's events.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: typo}
spec:
  template:
    spec:
      restartPolicy: Never
      priorityClassName: urgnet
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/typo created

run 500ms events
----
11m1s: FailedCreate job/typo: Error creating: pods "typo-x0001" is forbidden: no PriorityClass with name urgnet was found
11m1.5s: now
