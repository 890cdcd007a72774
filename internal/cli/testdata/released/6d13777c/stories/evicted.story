defaults v12
cluster seed=7 pull=3s
do job/a fail x2, succeed after 1m
kubectl create job a --image=busybox -- sh -c 'sleep 90'
----
job.batch/a created

cronjob c '*/10 * * * *' replace
----
cronjob.batch/c created

do succeed after 1m..5m
run 30s
----
30s: now

evict job/a
----
pod/a-xbbnl evicted

waiting
status job/a
----
active: 1
ready: 1
startTime: "2026-01-01T00:00:00Z"
terminating: 0
uncountedTerminatedPods: {}

run 7m events
----
30s: Evicted pod/a-xbbnl: The node was low on resource: memory. 
30s: Killing pod/a-xbbnl: Stopping container a
40s: SuccessfulCreate job/a: Created pod: a-rmzvz
40s: FailedScheduling pod/a-rmzvz: 0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
5m30s: Scheduled pod/a-rmzvz: Successfully assigned default/a-rmzvz to node-1
5m30s: Pulling pod/a-rmzvz: Pulling image "busybox"
5m33s: Pulled pod/a-rmzvz: Successfully pulled image "busybox" in 3s (3s including waiting). Image size: 0 bytes.
5m33s: Created pod/a-rmzvz: Container created
5m33s: Started pod/a-rmzvz: Container started
7m30s: now

within 2h run
----
2h7m30s: now

result
----
----
CronJob c created 12 Jobs.
12 Jobs completed after 1m3.2s to 3m59s.

Job a completed after 10m14s: 1 pod succeeded.
Pod a-xbbnl failed: the kubelet evicted the pod from node-1 (The node was low on resource: memory).
The Job controller waited 10s before the replacement pod (back-off).
Pod a-rmzvz waited 4m50s for a node (0/1 nodes are available: 1 node(s) had untolerated taint(s)).
----
----
