# A kubelet rejects a pod that cannot run on its node.
#
# The kubelet checks each new pod, and a rejected pod fails immediately
# (HandlePodAdditions). The scheduler normally prevents this, but these Jobs
# bypass it with spec.nodeName.
#
# The second pod of the Job "large" needs more CPU than the node has left. The
# nodeSelector of "fast" does not match its node. The pod of "other" does not
# tolerate its node's NoExecute taint.

do succeed after 10m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: small, cpu: 2, pods: 3}
- {name: slow, labels: {disk: slow}}
- {name: busy, taints: ["team=ml:NoExecute"]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: large}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      nodeName: small
      containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: 1500m}}}]
  parallelism: 2
---
apiVersion: batch/v1
kind: Job
metadata: {name: fast}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      nodeName: slow
      nodeSelector: {disk: fast}
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: other}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      nodeName: busy
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/large created
job.batch/fast created
job.batch/other created

run 1s events
----
0s: SuccessfulCreate job/large: Created pod: large-00001
0s: SuccessfulCreate job/large: Created pod: large-00002
0s: SuccessfulCreate job/fast: Created pod: fast-00001
0s: SuccessfulCreate job/other: Created pod: other-00001
0s: Pulling pod/large-00001: Pulling image "busybox:1.36"
0s: Pulled pod/large-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/large-00001: Container created
0s: Started pod/large-00001: Container started
0s: OutOfcpu pod/large-00002: Node didn't have enough resource: cpu, requested: 1500, used: 1500, capacity: 2000
0s: NodeAffinity pod/fast-00001: Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector
0s: TaintToleration pod/other-00001: Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate
0s: TaintManagerEviction pod/other-00001: Marking for deletion Pod default/other-00001
1s: SuccessfulDelete job/large: Deleted pod: large-00001
1s: BackoffLimitExceeded job/fast: Job has reached the specified backoff limit
1s: BackoffLimitExceeded job/other: Job has reached the specified backoff limit
1s: Killing pod/large-00001: Stopping container main
1s: now

# Two pods are already gone. The NoExecute taint evicted other-00001, and the
# failing Job "large" deleted large-00001.

kubectl get pods
----
NAME          READY   STATUS         RESTARTS   AGE
fast-00001    0/1     NodeAffinity   0          1s
large-00002   0/1     OutOfcpu       0          1s

kubectl get jobs
----
NAME    STATUS          COMPLETIONS   DURATION   AGE
fast    Failed          0/1           1s         1s
large   FailureTarget   0/1 of 2      1s         1s
other   Failed          0/1           1s         1s

# A rejected pod has no container statuses.

show pod/large-00002 status
----
status:
  message: 'Pod was rejected: Node didn''t have enough resource: cpu, requested: 1500,
    used: 1500, capacity: 2000'
  observedGeneration: 1
  phase: Failed
  qosClass: Burstable
  reason: OutOfcpu
  startTime: "2026-01-01T00:00:00Z"

why job/large
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
1s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
1s: FailureTarget: the Job fails: deleting 1 active pod
1s: tracking finalizers: 0 succeeded and 2 failed pods are counted: the totals are 0 succeeded and 2 failed
1s: FailureTarget: the Job will fail after 1 terminating pod has ended
