# A restarted kubelet begins anew with its probes.
#
# How often a probe has failed in a row is in the memory of a kubelet. A new process knows nothing of that, and counts
# from 0: a container that would have been stopped at 40s runs until 55s.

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

# What had started more than 10 s before counts as started, also if its startupProbe has not succeeded: that is
# not made any more (upstream: kubeletRestartGracePeriod).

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

# What has started since has to succeed again, and is not ready until then.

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
