# A second deletion does not hurry a container that is already stopping.
#
# "kubectl delete --now" sets a grace period of one second. If the container has
# already received SIGTERM, this changes only the API object. The kubelet still
# waits for the original grace period, because SyncTerminatingPod ignores the Go
# context that the kubelet cancels when a grace period is shortened.
#
# This program ignores SIGTERM, so it is killed at 5m10s, five minutes after the
# first deletion. The Job has podReplacementPolicy Failed, so it waits until then,
# and creates a replacement after the 10s back-off.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {ignore: true}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: stubborn}
spec:
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 300
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/stubborn created

run 10s
----
10s: now

kubectl delete pod -l job-name=stubborn
----
pod "stubborn-c24ph" deleted from default namespace

run 5s events
----
10s: Killing pod/stubborn-c24ph: Stopping container main
15s: now

kubectl delete pod -l job-name=stubborn --now
----
pod "stubborn-c24ph" deleted from default namespace

show pod/1 metadata.deletionTimestamp metadata.deletionGracePeriodSeconds
----
metadata.deletionTimestamp: 2026-01-01T00:00:15Z
metadata.deletionGracePeriodSeconds: 1

run 4m54s
----
5m9s: now

kubectl get pods
----
NAME             READY   STATUS        RESTARTS   AGE
stubborn-c24ph   1/1     Terminating   0          5m9s

run 12s events
----
5m20s: SuccessfulCreate job/stubborn: Created pod: stubborn-5mmmh
5m20s: Scheduled pod/stubborn-5mmmh: Successfully assigned default/stubborn-5mmmh to node-1
5m20s: Pulled pod/stubborn-5mmmh: Container image "busybox:1.36" already present on machine and can be accessed by the pod
5m20s: Created pod/stubborn-5mmmh: Container created
5m20s: Started pod/stubborn-5mmmh: Container started
5m21s: now
