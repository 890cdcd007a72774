# A kubelet restart gives a terminating pod its full grace period again.
#
# The grace period counts from when the kubelet starts to stop the pod, and the
# kubelet keeps that time only in memory (SyncTerminatingPod). This container
# ignores SIGTERM. Its pod is deleted at 10s, so it would be killed at 40s.
# Because the kubelet restarts at 30s, it is killed at 1m instead.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: hang, onTerm: {ignore: true}}}
----

job stubborn
----
job.batch/stubborn created

run 10s
----
10s: now

kubectl delete pod stubborn-00001
----
pod "stubborn-00001" deleted from default namespace

run 20s
----
30s: now

node restart-kubelet node-1

run 29s
----
59s: now

kubectl get pods
----
NAME             READY   STATUS        RESTARTS   AGE
stubborn-00001   1/1     Terminating   0          59s
stubborn-00002   1/1     Running       0          39s

run 2s
----
1m1s: now

kubectl get pods
----
NAME             READY   STATUS    RESTARTS   AGE
stubborn-00002   1/1     Running   0          41s

# A restarted kubelet also forgets a node-pressure eviction that is in progress.
# Here "evict" starts such an eviction at 10s, and the kubelet restarts at 11s.
# The container has already received SIGTERM, and exits at 11.5s. The pod has
# restartPolicy OnFailure, so the kubelet restarts the container instead of
# failing the pod.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: hang, onTerm: {after: 1500ms, exitCode: 143}}}
----

job evicted onfailure
----
job.batch/evicted created

run 10s
----
10s: now

evict pod/evicted-00001
----
pod/evicted-00001 evicted

run 1s
----
11s: now

node restart-kubelet node-1

run 30s events
----
11s: Pulled pod/evicted-00001: Container image "busybox:1.36" already present on machine and can be accessed by the pod
11s: Created pod/evicted-00001: Container created
11s: Started pod/evicted-00001: Container started
41s: now

kubectl get pods
----
NAME            READY   STATUS    RESTARTS      AGE
evicted-00001   1/1     Running   1 (30s ago)   41s
