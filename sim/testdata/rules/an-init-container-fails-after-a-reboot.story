# With OnFailure, an init container that fails after a node reboot is restarted.
#
# After a reboot, this pod's init containers run again. The pod's status does not
# show the new run at first, because a completed init container may not go back to
# running (checkContainerStateTransition). If the new run fails, the status does
# record the failure, and OnFailure lets the container restart.
#
# Here the node reboots at 30s. The second run of "setup" fails, the third run
# succeeds, and the Job completes.

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
steps:
- {at: 30s, rebootNode: node-1}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: setup
  run: {sequence: [succeed after 2s, fail after 2s, succeed after 2s]}
- run: succeed after 1m
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      initContainers: [{name: setup, image: busybox:1.36}]
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run
----
1m45s: now

why pod/1
----
32.000000001s: CrashLoopBackOff: container setup restarts 10s after run 2 ended
1m44s: pod phase: the pod has succeeded: 1 container ended with exit code 0

kubectl get jobs
----
NAME     STATUS     COMPLETIONS   DURATION   AGE
report   Complete   1/1           105s       105s
