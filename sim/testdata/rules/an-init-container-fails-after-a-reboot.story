# An init container that succeeded once, and fails after a reboot.
#
# After a reboot the init containers run again. The status does not show that: what has ended
# for good may not run any more (checkContainerStateTransition). But when the second run fails,
# its end is stored, and from a failure the container may be restarted. The pod goes on.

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
