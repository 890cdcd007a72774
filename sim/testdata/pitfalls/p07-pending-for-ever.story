# A bad image or a missing ConfigMap leaves a pod Pending forever.
#
# A Job whose image cannot be pulled is still "Running" two days later, although
# users expect backoffLimit to end it (kubernetes/kubernetes#66756). The container
# has never started, so the Job has no failure to count, and the Pending pod
# counts as active. The kubelet retries forever, with a back-off of up to five
# minutes between image pulls. Without a deadline, such a Job does not fail by
# itself.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {job: bad-image*, run: imageCannotBePulled}
- {job: no-config, run: configMapMissing settings}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: bad-image}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.63}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: no-config}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/bad-image created
job.batch/no-config created

run 5s
----
5s: now

waiting
----
bad-image-xmw9k: container main: ImagePullBackOff: Back-off pulling image "busybox:1.63": ErrImagePull: rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/busybox:1.63": failed to resolve reference "docker.io/library/busybox:1.63": docker.io/library/busybox:1.63: not found
no-config-w6247: container main: CreateContainerConfigError: configmap "settings" not found

run 47h59m
----
47h59m5s: now

kubectl get jobs,pods
----
----
NAME                  STATUS    COMPLETIONS   DURATION   AGE
job.batch/bad-image   Running   0/1           47h        47h
job.batch/no-config   Running   0/1           47h        47h

NAME                  READY   STATUS                       RESTARTS   AGE
pod/bad-image-xmw9k   0/1     ImagePullBackOff             0          47h
pod/no-config-w6247   0/1     CreateContainerConfigError   0          47h
----
----

show job/bad-image status.active status.failed
----
status.active: 1
status.failed: none

why job/bad-image
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1

# The next Job sets activeDeadlineSeconds. The deadline counts from
# status.startTime, which the controller sets when it first sees the Job
# unsuspended. This Job is created suspended and resumed an hour later. It fails
# ten minutes after it is resumed.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: bad-image-deadline}
spec:
  suspend: true
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.63}]
----
job.batch/bad-image-deadline created

run 1h
----
48h59m5s: now

show job/bad-image-deadline status.startTime status.active
----
status.startTime: none
status.active: none

edit job/bad-image-deadline
spec: {suspend: false}
----
job.batch/bad-image-deadline edited

run 10m5s
----
49h9m10s: now

show job/bad-image-deadline status.startTime status.failed status.conditions
----
status.startTime: 2026-01-03T00:59:05Z
status.failed: 1
status.conditions:
  - lastProbeTime: "2026-01-03T00:59:05Z"
    lastTransitionTime: "2026-01-03T00:59:05Z"
    message: Job resumed
    reason: JobResumed
    status: "False"
    type: Suspended
  - lastProbeTime: "2026-01-03T01:09:05Z"
    lastTransitionTime: "2026-01-03T01:09:05Z"
    message: Job was active longer than specified deadline
    reason: DeadlineExceeded
    status: "True"
    type: FailureTarget
  - lastProbeTime: "2026-01-03T01:09:06Z"
    lastTransitionTime: "2026-01-03T01:09:06Z"
    message: Job was active longer than specified deadline
    reason: DeadlineExceeded
    status: "True"
    type: Failed

kubectl get jobs,pods
----
----
NAME                           STATUS    COMPLETIONS   DURATION   AGE
job.batch/bad-image            Running   0/1           2d1h       2d1h
job.batch/bad-image-deadline   Failed    0/1           10m        70m
job.batch/no-config            Running   0/1           2d1h       2d1h

NAME                  READY   STATUS                       RESTARTS   AGE
pod/bad-image-xmw9k   0/1     ImagePullBackOff             0          2d1h
pod/no-config-w6247   0/1     CreateContainerConfigError   0          2d1h
----
----
