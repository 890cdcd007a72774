# A Job waits while no node has capacity for its pod.
#
# The pod stays Pending, and the scheduler gives the reason in a FailedScheduling
# event. The Job counts a Pending pod as active, so it records no failure and
# creates no replacement. By default, the Job waits forever.

cluster nodes=small:1

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- pod: hog
  run: hang
- run: succeed after 5s
----

# The only node can hold one pod, and the pod "hog" fills it. A real scheduler
# repeats the FailedScheduling event every five minutes, but jobsim reports it
# once.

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

# After ten minutes, the Job's pod is still Pending. It is scheduled as soon as
# "hog" is deleted.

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

# To make a Job give up instead, set activeDeadlineSeconds. See
# s14-deadline.story.
