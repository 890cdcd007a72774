# A sidecar that exits with 0 is restarted, but does not show CrashLoopBackOff.
#
# The kubelet restarts a native sidecar after any exit, with the usual back-off.
# However, it does not report an init container as waiting if its last run exited
# with 0 (convertToAPIContainerStatuses). During the back-off, the sidecar's state
# is therefore terminated, with the reason Completed. The main container keeps
# running, and the pod succeeds when that container does.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: main
  run: succeed after 1m
- container: proxy
  run: succeed after 2s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - {name: proxy, image: envoy:1.30, restartPolicy: Always}
      containers:
      - {name: main, image: busybox:1.36}
----
job.batch/report created

run 20s
----
20s: now

show pod/1 status.phase status.initContainerStatuses
----
status.phase: Running
status.initContainerStatuses:
  - image: envoy:1.30
    imageID: ""
    lastState:
      terminated:
        exitCode: 0
        finishedAt: "2026-01-01T00:00:04Z"
        reason: Completed
        startedAt: "2026-01-01T00:00:02Z"
    name: proxy
    ready: false
    restartCount: 2
    started: false
    state:
      terminated:
        exitCode: 0
        finishedAt: "2026-01-01T00:00:16Z"
        reason: Completed
        startedAt: "2026-01-01T00:00:14Z"

kubectl get pods
----
NAME           READY   STATUS    RESTARTS      AGE
report-2mzrw   1/2     Running   2 (16s ago)   20s

run events
----
1m1s: Completed job/report: Job completed
1m1s: now

kubectl get jobs,pods
----
----
NAME               STATUS     COMPLETIONS   DURATION   AGE
job.batch/report   Complete   1/1           61s        61s

NAME               READY   STATUS      RESTARTS      AGE
pod/report-2mzrw   0/2     Completed   3 (45s ago)   61s
----
----
