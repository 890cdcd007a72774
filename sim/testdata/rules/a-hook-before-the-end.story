# A hook before the end.
#
# A container that is to stop gets SIGTERM, and has the grace period to end. A preStop hook
# comes before the signal. While it sleeps the container works on as before, and the time of
# the grace period runs (killContainer in pkg/kubelet/kuberuntime). This one has a grace
# period of 30 s, of which it needs 15 s to end well. After a hook of 20 s there are 10 s left,
# and it is killed.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules: [{run: {do: hang, onTerm: {after: 15s}}}]
----

apply
apiVersion: v1
kind: Pod
metadata: {name: report}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 60
  terminationGracePeriodSeconds: 30
  containers:
  - name: main
    image: busybox:1.36
    lifecycle: {preStop: {sleep: {seconds: 20}}}
----
pod/report created

run
----
1m30s: now

containers pod/report
----
main: terminated at 1m30s, Error, exit code 137

# A hook of 10 s leaves it time enough.

cluster

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules: [{run: {do: hang, onTerm: {after: 15s}}}]
----

apply
apiVersion: v1
kind: Pod
metadata: {name: report}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 60
  terminationGracePeriodSeconds: 30
  containers:
  - name: main
    image: busybox:1.36
    lifecycle: {preStop: {sleep: {seconds: 10}}}
----
pod/report created

run
----
1m25s: now

containers pod/report
----
main: terminated at 1m25s, Completed, exit code 0

# No hook may take longer than the grace period.

apply
apiVersion: v1
kind: Pod
metadata: {name: slow}
spec:
  terminationGracePeriodSeconds: 30
  containers:
  - name: main
    image: busybox:1.36
    lifecycle: {preStop: {sleep: {seconds: 40}}}
----
The Pod "slow" is invalid: spec.containers[0].lifecycle.preStop.sleep: Invalid value: 40: must be non-negative and less than terminationGracePeriodSeconds (30)
