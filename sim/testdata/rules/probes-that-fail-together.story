# Containers that fail their probes are stopped one after the other.
#
# A kubelet that finds two of them at one look stops the first, waits for its end, stops the second, and
# only then starts both again (kuberuntime: SyncPod). One whose probe fails while it waits has its turn
# when the others run again.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: late, run: {do: hang, onProbe: {unhealthyAfter: 21s}, onTerm: {after: 1s}}}
- {run: {do: hang, onProbe: {unhealthyAfter: 15s}, onTerm: {after: 3s}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: trio}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - {name: first, image: worker:1, livenessProbe: {exec: {command: [check]}, failureThreshold: 1}}
      - {name: second, image: worker:1, livenessProbe: {exec: {command: [check]}, failureThreshold: 1}}
      - {name: late, image: worker:1, livenessProbe: {exec: {command: [check]}, periodSeconds: 11, failureThreshold: 1}}
----
job.batch/trio created

run 25s events
----
0s: SuccessfulCreate job/trio: Created pod: trio-00001
0s: Scheduled pod/trio-00001: Successfully assigned default/trio-00001 to node-1
0s: Pulling pod/trio-00001: Pulling image "worker:1"
0s: Pulling pod/trio-00001: Pulling image "worker:1"
0s: Pulling pod/trio-00001: Pulling image "worker:1"
0s: Pulled pod/trio-00001: Successfully pulled image "worker:1" in 0s (0s including waiting). Image size: 0 bytes.
0s: Pulled pod/trio-00001: Successfully pulled image "worker:1" in 0s (0s including waiting). Image size: 0 bytes.
0s: Pulled pod/trio-00001: Successfully pulled image "worker:1" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/trio-00001: Container created
0s: Started pod/trio-00001: Container started
0s: Created pod/trio-00001: Container created
0s: Started pod/trio-00001: Container started
0s: Created pod/trio-00001: Container created
0s: Started pod/trio-00001: Container started
20s: Unhealthy pod/trio-00001: Liveness probe failed: 
20s: Unhealthy pod/trio-00001: Liveness probe failed: 
20s: Killing pod/trio-00001: Container first failed liveness probe, will be restarted
22s: Unhealthy pod/trio-00001: Liveness probe failed: 
23s: Killing pod/trio-00001: Container second failed liveness probe, will be restarted
25s: now

containers pod/trio-00001
----
first: running since 0s
late: running since 0s
second: running since 0s

run 2s events
----
26s: Pulled pod/trio-00001: Container image "worker:1" already present on machine and can be accessed by the pod
26s: Pulled pod/trio-00001: Container image "worker:1" already present on machine and can be accessed by the pod
26s: Killing pod/trio-00001: Container late failed liveness probe, will be restarted
27s: Pulled pod/trio-00001: Container image "worker:1" already present on machine and can be accessed by the pod
27s: now

containers pod/trio-00001
----
first: running since 26s
late: running since 27s
second: running since 26s

# One that ends by itself before its turn is reported as killed all the same: the kubelet says so before it asks the
# container runtime.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: second, run: {do: fail, after: 21s, onProbe: {unhealthyAfter: 15s}}}
- {run: {do: hang, onProbe: {unhealthyAfter: 15s}, onTerm: {after: 3s}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pair}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - {name: first, image: worker:1, livenessProbe: {exec: {command: [check]}, failureThreshold: 1}}
      - {name: second, image: worker:1, livenessProbe: {exec: {command: [check]}, failureThreshold: 1}}
----
job.batch/pair created

run 19s
----
19s: now

run 5s events
----
20s: Unhealthy pod/pair-00001: Liveness probe failed: 
20s: Unhealthy pod/pair-00001: Liveness probe failed: 
20s: Killing pod/pair-00001: Container first failed liveness probe, will be restarted
23s: Killing pod/pair-00001: Container second failed liveness probe, will be restarted
23s: Pulled pod/pair-00001: Container image "worker:1" already present on machine and can be accessed by the pod
23s: Pulled pod/pair-00001: Container image "worker:1" already present on machine and can be accessed by the pod
24s: now
