# A pod can show OOMKilled and still succeed.
#
# When memory runs out, the kernel may kill only a child process. The main process
# can survive and exit with 0. The container runtime then reports the reason
# OOMKilled with exit code 0, and kubectl shows that reason in the STATUS column
# (kubernetes/kubernetes#116042). The pod's phase depends on the exit codes, not
# the reason (getPhase in the kubelet), and the Job counts pods by their phase.
#
# In the Job "child", only a child process is killed, so the Job completes. In the
# Job "main", the main process is killed, so the Job fails.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {job: child, run: oomKilledChild after 10s}
- {job: main, run: oomKilled after 10s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: child}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: main}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/child created
job.batch/main created

run
----
11s: now

kubectl get jobs,pods
----
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
job.batch/child   Complete   1/1           11s        11s
job.batch/main    Failed     0/1           11s        11s

NAME              READY   STATUS      RESTARTS   AGE
pod/child-4nr6t   0/1     OOMKilled   0          11s
pod/main-k2tmm    0/1     OOMKilled   0          11s
----
----

# "pod/1" is the pod of the Job "child", and "pod/2" is the pod of "main".

show pod/1 status.phase status.containerStatuses
----
status.phase: Succeeded
status.containerStatuses:
  - image: busybox:1.36
    imageID: ""
    name: main
    ready: false
    restartCount: 0
    started: false
    state:
      terminated:
        exitCode: 0
        finishedAt: "2026-01-01T00:00:10Z"
        reason: OOMKilled
        startedAt: "2026-01-01T00:00:00Z"

show pod/2 status.phase status.containerStatuses
----
status.phase: Failed
status.containerStatuses:
  - image: busybox:1.36
    imageID: ""
    name: main
    ready: false
    restartCount: 0
    started: false
    state:
      terminated:
        exitCode: 137
        finishedAt: "2026-01-01T00:00:10Z"
        reason: OOMKilled
        startedAt: "2026-01-01T00:00:00Z"
