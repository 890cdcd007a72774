# A pod that a quota rejects does not count toward backoffLimit.
#
# If the namespace's quota is used up, the Job cannot create its pod, so there is
# no failed pod to count (kubernetes/kubernetes#88718). Instead, the sync fails.
# The controller retries it forever, with a separate back-off that doubles from 1s
# to 60s (DefaultJobApiBackOff, MaxJobApiBackOff). When that issue was filed, the
# range was 10s to 6m. The controller is not notified when quota becomes
# available, so it finds out at its next retry.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {pod: hog, run: hang}
- {job: patient, run: succeed after 5s}
----

quota team pods=1

apply
apiVersion: v1
kind: Pod
metadata: {name: hog}
spec:
  containers: [{name: main, image: busybox:1.36}]
----
pod/hog created

run 0s
----
0s: now

apply
apiVersion: batch/v1
kind: Job
metadata: {name: patient}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/patient created

run 300s events
----
0s: FailedCreate job/patient: Error creating: pods "patient-sqp2g" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
1s: FailedCreate job/patient: Error creating: pods "patient-vvhwp" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
3s: FailedCreate job/patient: Error creating: pods "patient-6m5zs" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
7s: FailedCreate job/patient: Error creating: pods "patient-lpz6b" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
15s: FailedCreate job/patient: Error creating: pods "patient-qbv9d" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
31s: FailedCreate job/patient: Error creating: pods "patient-s7fnh" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
1m3s: FailedCreate job/patient: Error creating: pods "patient-498r8" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
2m3s: FailedCreate job/patient: Error creating: pods "patient-nsg56" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
3m3s: FailedCreate job/patient: Error creating: pods "patient-k984s" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
4m3s: FailedCreate job/patient: (combined from similar events): Error creating: pods "patient-fvx8f" is forbidden: exceeded quota: team, requested: pods=1, used: pods=1, limited: pods=1
5m0s: now

why job/patient
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
0s: API server: 1 of 1 creation failed: the controller will retry, and does not count this as a pod failure

# The controller tried at 0s, 1s, 3s, 7s, 15s, 31s and 63s, and then once a
# minute. Each attempt recorded an event, and the tenth event is marked "combined
# from similar events". The Job's status shows no failure.

status job/patient
----
ready: 0
startTime: "2026-01-01T00:00:00Z"
terminating: 0
uncountedTerminatedPods: {}

# Deleting "hog" frees the quota at 5m. The Job's pod is created at the next
# retry, at 5m3s.

kubectl delete pod hog --force
----
Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.
pod "hog" force deleted from default namespace

run events
----
5m3s: SuccessfulCreate job/patient: Created pod: patient-2dnzw
5m3s: Scheduled pod/patient-2dnzw: Successfully assigned default/patient-2dnzw to node-1
5m3s: Pulled pod/patient-2dnzw: Container image "busybox:1.36" already present on machine and can be accessed by the pod
5m3s: Created pod/patient-2dnzw: Container created
5m3s: Started pod/patient-2dnzw: Container started
5m9s: Completed job/patient: Job completed
5m9s: now
