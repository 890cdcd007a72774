# The scheduler backs off if it cannot bind a pod.
#
# If the connection to the API server is refused, the scheduler repeats the call
# up to three times within a fraction of a second (PatchPodStatus, BindPod). After
# a fourth refusal, or after an error such as a timeout, it sets the pod's
# PodScheduled condition to False, with the reason SchedulerError. It retries
# after 1s, 2s, 4s, 8s, and then every 10s (calculateBackoffDuration). The retry
# happens at the first whole second after the delay ends (isEntityBackingoff),
# which adds 1s to each delay here.
#
# Here the first three bind calls are refused. The fourth call binds the pod
# "lucky".

cluster

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
faults:
- {component: default-scheduler, verb: bind, first: 1, last: 3}
- {component: default-scheduler, verb: bind, first: 5, last: 9, failure: timeout}
---
apiVersion: v1
kind: Pod
metadata: {name: lucky}
spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36}]}
----
pod/lucky created

run 1s events
----
0s: Scheduled pod/lucky: Successfully assigned default/lucky to node-1
0s: Pulling pod/lucky: Pulling image "busybox:1.36"
0s: Pulled pod/lucky: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/lucky: Container created
0s: Started pod/lucky: Container started
1s: now

# The next five bind calls time out, at 1s, 3s, 6s, 11s and 20s, so the pod
# "unlucky" is not scheduled until 31s. The events show only the first three
# failures, because the scheduler delays writing further repeats of an event.
kubectl run unlucky --image=busybox:1.36 --restart=Never
----
pod/unlucky created

run 10s events
----
1s: FailedScheduling pod/unlucky: running Bind plugin "DefaultBinder": the server was unable to return a response in the time allotted, but may still be processing the request
3s: FailedScheduling pod/unlucky: running Bind plugin "DefaultBinder": the server was unable to return a response in the time allotted, but may still be processing the request (x2 until 6s)
11s: now

kubectl get pod unlucky -o jsonpath={.status.conditions}
----
[{"lastProbeTime":null,"lastTransitionTime":"2026-01-01T00:00:01Z","message":"running Bind plugin \"DefaultBinder\": the server was unable to return a response in the time allotted, but may still be processing the request","observedGeneration":1,"reason":"SchedulerError","status":"False","type":"PodScheduled"}]

run 30s events
----
31s: Scheduled pod/unlucky: Successfully assigned default/unlucky to node-1
31s: Pulled pod/unlucky: Container image "busybox:1.36" already present on machine and can be accessed by the pod
31s: Created pod/unlucky: Container created
31s: Started pod/unlucky: Container started
41s: now

# The scheduler also retries a status update that fails with a conflict. This pod
# fits on no node. The first attempt to mark it Unschedulable fails, but the retry
# succeeds within a second.

cluster

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: small, cpu: 1}]
faults:
- {component: default-scheduler, verb: update status, first: 1, last: 1, failure: conflict}
---
apiVersion: v1
kind: Pod
metadata: {name: large}
spec: {restartPolicy: Never, containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: 2}}}]}
----
pod/large created

run 1s
----
1s: now

kubectl get pod large -o jsonpath={.status.conditions[*].reason}
----
Unschedulable
