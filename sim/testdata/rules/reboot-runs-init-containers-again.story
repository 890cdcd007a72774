# After a reboot a pod begins anew, with its init containers.
#
# Its sandbox is gone, and the kubelet makes another one ("Pod sandbox changed"). In that, no init
# container has run yet, whatever the status says. A container that has succeeded stays as it is
# with restartPolicy OnFailure, and each run that the reboot has ended counts as a restart.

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
