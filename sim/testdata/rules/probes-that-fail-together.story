# Containers that fail their probes together are stopped one at a time.
#
# The containers "first" and "second" both fail their liveness probes at 20s, and
# each takes 3s to stop. The kubelet stops "first", waits for it to exit, and then
# stops "second". It restarts both at 26s (SyncPod in kuberuntime). The container
# "late" fails its probe at 22s, while the kubelet is waiting, so it is stopped
# only after the other two have restarted.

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

# "first" exited at 23s, but the pod's status does not show that while the kubelet
# is still stopping "second".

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

# Here "second" exits by itself at 21s, while the kubelet is still stopping
# "first". It gets a Killing event anyway, because the kubelet records the event
# before it calls the container runtime.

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
