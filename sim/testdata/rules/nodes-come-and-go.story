# A Job can survive a node drain, a reboot and the removal of a node.
#
# Each of these disruptions fails one pod, which counts toward backoffLimit here.
# After a drain or a removal, the pod has the condition DisruptionTarget, so a
# podFailurePolicy could ignore the failure
# (kubernetes.io/docs/concepts/workloads/pods/disruptions). After a sudden reboot,
# the pod does not have that condition.

do succeed after 10m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: a}, {name: b}, {name: c}]
steps:
- {at: 1m, drainNode: a}
- {at: 3m, rebootNode: b}
- {at: 5m, removeNode: b}
---
apiVersion: batch/v1
kind: Job
metadata: {name: long}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/long created

# At 1m, the node "a" is drained. Its pod is deleted gracefully, and the
# replacement runs on "b".

run 2m events
----
0s: SuccessfulCreate job/long: Created pod: long-00001
0s: Scheduled pod/long-00001: Successfully assigned default/long-00001 to a
0s: Pulling pod/long-00001: Pulling image "busybox:1.36"
0s: Pulled pod/long-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/long-00001: Container created
0s: Started pod/long-00001: Container started
1m0s: Killing pod/long-00001: Stopping container main
1m10s: SuccessfulCreate job/long: Created pod: long-00002
1m10s: Scheduled pod/long-00002: Successfully assigned default/long-00002 to b
1m10s: Pulling pod/long-00002: Pulling image "busybox:1.36"
1m10s: Pulled pod/long-00002: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
1m10s: Created pod/long-00002: Container created
1m10s: Started pod/long-00002: Container started
2m0s: now

# At 3m, "b" reboots, and its kubelet finds that the container is no longer
# running. The container runtime does not know how it ended, and reports exit code
# 255 with the reason Unknown.

run 2m events
----
3m20s: SuccessfulCreate job/long: Created pod: long-00003
3m20s: Scheduled pod/long-00003: Successfully assigned default/long-00003 to b
3m20s: Pulled pod/long-00003: Container image "busybox:1.36" already present on machine and can be accessed by the pod
3m20s: Created pod/long-00003: Container created
3m20s: Started pod/long-00003: Container started
4m0s: now

containers pod/long-00002
----
main: terminated at 3m0s, Unknown, exit code 255

# At 5m, "b" is removed from the cluster. No kubelet is left to update the pod, so
# it still appears to be running. The pod garbage collector checks every 20s, and
# deletes the pods of a node that has been missing for 40s. It deletes this pod at
# 5m40s, and the Job replaces it after 40s, the back-off for a third failure.

run events
----
6m20s: SuccessfulCreate job/long: Created pod: long-00004
6m20s: Scheduled pod/long-00004: Successfully assigned default/long-00004 to c
6m20s: Pulling pod/long-00004: Pulling image "busybox:1.36"
6m20s: Pulled pod/long-00004: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
6m20s: Created pod/long-00004: Container created
6m20s: Started pod/long-00004: Container started
16m21s: Completed job/long: Job completed
16m21s: now

pods wide
----
long-00004: created at 6m20s on c, Completed

# The last example restarts only the kubelet, which keeps CrashLoopBackOff delays
# in memory. The container is in a back-off of 2m40s, but starts immediately after
# the kubelet restarts.

cluster names=numbered

do fail after 1s

job flaky onfailure limit=100
----
job.batch/flaky created

run 4m
----
4m0s: now

kubectl get pods
----
NAME          READY   STATUS             RESTARTS      AGE
flaky-00001   0/1     CrashLoopBackOff   5 (84s ago)   4m

waiting
----
flaky-00001: container main: CrashLoopBackOff: back-off 2m40s restarting failed container=main pod=flaky-00001_default(69df53e6-3eac-4410-93ab-b99be89c95bc)

node restart-kubelet node-1

run 5s
----
4m5s: now

kubectl get pods
----
NAME          READY   STATUS             RESTARTS     AGE
flaky-00001   0/1     CrashLoopBackOff   6 (4s ago)   4m5s
