# A pod without a node.
#
# Making a pod costs nothing; running it needs a node with room. Where there is
# none the pod stays Pending, and the scheduler says why. To the Job such a pod
# is an active one: it has not failed, it has not succeeded, nothing is counted
# and nothing is replaced. The Job waits, and would for ever.

cluster nodes=small:1

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- pod: hog
  run: hang
- run: succeed after 5s
----

# One node, with room for one pod, and that room is taken. (A real scheduler says
# so again every five minutes; here it says it once.)

apply
apiVersion: v1
kind: Pod
metadata: {name: hog}
spec:
  containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: patient}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
pod/hog created
job.batch/patient created

run 10m events
----
0s: Scheduled pod/hog: Successfully assigned default/hog to small
0s: SuccessfulCreate job/patient: Created pod: patient-2dnzw
0s: Pulling pod/hog: Pulling image "busybox:1.36"
0s: Pulled pod/hog: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/hog: Container created
0s: Started pod/hog: Container started
0s: FailedScheduling pod/patient-2dnzw: 0/1 nodes are available: 1 Too many pods. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod.
10m0s: now

kubectl get jobs,pods
----
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/patient   Running   0/1           10m        10m

NAME                READY   STATUS    RESTARTS   AGE
pod/hog             1/1     Running   0          10m
pod/patient-2dnzw   0/1     Pending   0          10m
----
----

show job/patient status.active status.failed
----
status.active: 1
status.failed: none

# Ten minutes on, nothing has changed. Room comes when the other pod goes.

kubectl delete pod hog
----
pod "hog" deleted from default namespace

run events
----
10m0s: Killing pod/hog: Stopping container main
10m0s: Scheduled pod/patient-2dnzw: Successfully assigned default/patient-2dnzw to small
10m0s: Pulled pod/patient-2dnzw: Container image "busybox:1.36" already present on machine and can be accessed by the pod
10m0s: Created pod/patient-2dnzw: Container created
10m0s: Started pod/patient-2dnzw: Container started
10m6s: Completed job/patient: Job completed
10m6s: now

kubectl get jobs,pods
----
----
NAME                STATUS     COMPLETIONS   DURATION   AGE
job.batch/patient   Complete   1/1           10m        10m

NAME                READY   STATUS      RESTARTS   AGE
pod/patient-2dnzw   0/1     Completed   0          10m
----
----

# A Job that should give up instead needs activeDeadlineSeconds; see
# s14-deadline.
