# With OnFailure, a node reboot makes a pod run its init containers again.
#
# The reboot destroys the pod's sandbox, so the kubelet creates a new one ("Pod
# sandbox changed"). The init container "fetch" runs again, although the status
# shows it as completed. The interrupted container "main" then starts again, which
# counts as a restart. The container "short" has already succeeded, so it does not
# run again.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: fetch, run: succeed after 5s}
- {container: short, run: succeed after 1s}
- {run: succeed after 1m}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      initContainers:
      - {name: fetch, image: fetch:1}
      containers:
      - {name: main, image: main:1}
      - {name: short, image: main:1}
----
job.batch/report created

run 30s
----
30s: now

node reboot node-1
----

run 1s events
----
30s: SandboxChanged pod/report-2mzrw: Pod sandbox changed, it will be killed and re-created.
30s: Pulled pod/report-2mzrw: Container image "fetch:1" already present on machine and can be accessed by the pod
30s: Created pod/report-2mzrw: Container created
30s: Started pod/report-2mzrw: Container started
31s: now

kubectl get pods
----
NAME           READY   STATUS    RESTARTS   AGE
report-2mzrw   0/2     Unknown   0          31s

run 10s events
----
35s: Pulled pod/report-2mzrw: Container image "main:1" already present on machine and can be accessed by the pod
35s: Created pod/report-2mzrw: Container created
35s: Started pod/report-2mzrw: Container started
41s: now

kubectl get pods
----
NAME           READY   STATUS     RESTARTS      AGE
report-2mzrw   1/2     NotReady   1 (11s ago)   41s

run
----
1m36s: now

kubectl get jobs
----
NAME     STATUS     COMPLETIONS   DURATION   AGE
report   Complete   1/1           96s        96s
