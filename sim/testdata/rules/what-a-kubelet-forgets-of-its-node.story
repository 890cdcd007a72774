# A kubelet restart or a node reboot clears leftover pressure conditions.
#
# A node normally keeps its pressure condition and taint for five minutes after
# the resource shortage ends. The kubelet tracks that period only in memory. If
# the kubelet restarts during that period, the condition and the taint disappear
# immediately, and waiting pods are scheduled.
#
# Here a kubelet restart clears memory pressure at 2m, and a reboot clears PID
# pressure at 4m.

cluster

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
steps:
- {at: 1m, evict: pod/plain-00001, resource: memory}
- {at: 2m, restartKubelet: node-1}
- {at: 3m, evict: pod/plain-00002, resource: pids}
- {at: 4m, rebootNode: node-1}
---
apiVersion: batch/v1
kind: Job
metadata: {name: plain}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/plain created

run 90s
----
1m30s: now

kubectl get nodes -o jsonpath={.items[0].spec.taints}
----
[{"effect":"NoSchedule","key":"node.kubernetes.io/memory-pressure"}]

run 1m events
----
2m0s: Scheduled pod/plain-00002: Successfully assigned default/plain-00002 to node-1
2m0s: Pulled pod/plain-00002: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2m0s: Created pod/plain-00002: Container created
2m0s: Started pod/plain-00002: Container started
2m30s: now

kubectl get nodes -o jsonpath={.items[0].spec.taints}{.items[0].status.conditions}
----
[{"status":"True","type":"Ready"}]

run 2m events
----
3m0s: Evicted pod/plain-00002: The node was low on resource: pids. 
3m0s: Killing pod/plain-00002: Stopping container main
3m20s: SuccessfulCreate job/plain: Created pod: plain-00003
3m20s: FailedScheduling pod/plain-00003: 0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
4m0s: Scheduled pod/plain-00003: Successfully assigned default/plain-00003 to node-1
4m0s: Pulled pod/plain-00003: Container image "busybox:1.36" already present on machine and can be accessed by the pod
4m0s: Created pod/plain-00003: Container created
4m0s: Started pod/plain-00003: Container started
4m30s: now
