# The Job controller recovers from API timeouts and from its own crashes.
#
# If a request times out, the controller cannot know whether it took effect. It
# therefore counts the pods that it observes, not the requests that succeeded.
#
# Here the first request to create a pod times out after the pod is stored
# (lateTimeout). The second request times out without creating a pod, and the
# third succeeds. The Job ends up with exactly the two pods that it needs.

do succeed after 10s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
faults:
- {component: job-controller, verb: create, kind: Pod, last: 1, failure: lateTimeout}
- {component: job-controller, verb: create, kind: Pod, first: 2, last: 2, failure: timeout}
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
0s: FailedCreate job/pair: Error creating: the server was unable to return a response in the time allotted, but may still be processing the request (x2 until 1s)
0s: Scheduled pod/pair-00001: Successfully assigned default/pair-00001 to node-1
0s: Pulling pod/pair-00001: Pulling image "busybox:1.36"
0s: Pulled pod/pair-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/pair-00001: Container created
0s: Started pod/pair-00001: Container started
2s: SuccessfulCreate job/pair: Created pod: pair-00002
2s: Scheduled pod/pair-00002: Successfully assigned default/pair-00002 to node-1
2s: Pulled pod/pair-00002: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2s: Created pod/pair-00002: Container created
2s: Started pod/pair-00002: Container started
12s: Completed job/pair: Job completed
12s: now

pods
----
pair-00001: created at 0s, Completed
pair-00002: created at 2s, Completed

# Here the controller sees that the pod has succeeded, but crashes at 11s, before
# it updates the Job's status. A new controller takes over when the leader lease
# expires, 15s later. The pod still has its tracking finalizer, so the new
# controller counts it exactly once.

cluster

do succeed after 10s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
faults:
- {component: job-controller, verb: update status, kind: Job, from: 5s, last: 1, failure: crash}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/once created

run events
----
0s: SuccessfulCreate job/once: Created pod: once-00001
0s: Scheduled pod/once-00001: Successfully assigned default/once-00001 to node-1
0s: Pulling pod/once-00001: Pulling image "busybox:1.36"
0s: Pulled pod/once-00001: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/once-00001: Container created
0s: Started pod/once-00001: Container started
26s: Completed job/once: Job completed
26s: now

pods
----
once-00001: created at 0s, Completed

show job/once status.succeeded status.failed
----
status.succeeded: 1
status.failed: none
