# A kubelet restart resets the failure counts of probes.
#
# The kubelet counts consecutive probe failures in memory. Here the liveness probe
# fails at 20s and 30s, so the third failure would stop the container at 40s. The
# kubelet restarts at 35s and counts from zero again. The probe then fails at 35s,
# 45s and 55s, so the container is stopped at 55s.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: hang, onProbe: {unhealthyAfter: 15s}, onTerm: {after: 1s}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: counts}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - {name: main, image: worker:1, livenessProbe: {exec: {command: [check]}}}
----
job.batch/counts created

run 35s
----
35s: now

node restart-kubelet node-1

run 31s events
----
35s: Unhealthy pod/counts-00001: Liveness probe failed:  (x3 until 55s)
55s: Killing pod/counts-00001: Container main failed liveness probe, will be restarted
56s: Pulled pod/counts-00001: Container image "worker:1" already present on machine and can be accessed by the pod
56s: Created pod/counts-00001: Container created
56s: Started pod/counts-00001: Container started
1m6s: now

# If a container has run for more than 10s when the kubelet restarts, the kubelet
# treats it as started, and stops running its startupProbe
# (kubeletRestartGracePeriod). This pod therefore becomes ready, although its
# probe has never succeeded.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: hang, onProbe: {answersAfter: 5m}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: slow}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - {name: main, image: worker:1, startupProbe: {exec: {command: [check]}, failureThreshold: 60}}
----
job.batch/slow created

run 20s
----
1m26s: now

show job/slow status.ready
----
status.ready: 0

node restart-kubelet node-1

run 2s
----
1m28s: now

show job/slow status.ready
----
status.ready: 1

# A container that started more recently must pass its startupProbe again. This
# pod is 6s old and ready when the kubelet restarts. It is then not ready until
# the probe succeeds again.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: hang, onProbe: {answersAfter: 1s}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: new}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - {name: main, image: worker:1, startupProbe: {exec: {command: [check]}, periodSeconds: 4}}
----
job.batch/new created

run 6s
----
1m34s: now

show job/new status.ready
----
status.ready: 1

node restart-kubelet node-1

run 2s
----
1m36s: now

show job/new status.ready
----
status.ready: 0

run 4s
----
1m40s: now

show job/new status.ready
----
status.ready: 1
