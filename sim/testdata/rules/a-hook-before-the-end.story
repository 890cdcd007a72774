# A preStop hook uses up part of the grace period.
#
# The kubelet runs the hook before it sends SIGTERM. While the hook sleeps, the
# container keeps running, and the grace period counts down (killContainer in
# pkg/kubelet/kuberuntime).
#
# This pod is stopped at its deadline of 60s, with a grace period of 30s. Its
# program needs 15s to exit after SIGTERM. A 20s hook leaves it only 10s, so it is
# killed.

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

# A 10s hook leaves enough time, so the program exits with 0.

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

# The API server rejects a hook that sleeps for longer than the grace period.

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
