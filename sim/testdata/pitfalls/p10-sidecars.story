# A sidecar that never ends.
#
# kubernetes/kubernetes#25908: a proxy beside the program keeps the Job from
# completing. A pod has succeeded when all of its containers have ended, so one
# that serves for ever keeps the pod Running and the Job active; that the program
# itself is done shows only in READY 1/2.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: main
  run: succeed after 10s
- container: proxy
  run: hang
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: beside}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: main, image: busybox:1.36}
      - {name: proxy, image: envoy:1.30}
----
job.batch/beside created

run 24h
----
24h0m0s: now

kubectl get jobs,pods
----
----
NAME               STATUS    COMPLETIONS   DURATION   AGE
job.batch/beside   Running   0/1           24h        24h

NAME               READY   STATUS     RESTARTS   AGE
pod/beside-s9bnn   1/2     NotReady   0          24h
----
----

# Since 1.28 the proxy can be a native sidecar: an init container with
# restartPolicy Always. It starts before the program, and when the program has
# ended the kubelet stops it (KEP-753). The pod then ends by the exit codes of
# its containers; that of the sidecar does not matter. Here the proxy takes 3 s to
# stop.

cluster

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: main
  run: succeed after 10s
- container: proxy
  run: {do: hang, onTerm: {after: 3s, exitCode: 1, log: [draining]}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: native}
spec:
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - {name: proxy, image: envoy:1.30, restartPolicy: Always}
      containers:
      - {name: main, image: busybox:1.36}
----
job.batch/native created

watch pods
----
NAME           READY   STATUS    RESTARTS   AGE
native-vv47n   0/2     Pending   0          0s
native-vv47n   0/2     Pending   0          0s
native-vv47n   2/2     Running   0          0s
native-vv47n   1/2     Completed   0          10s
native-vv47n   0/2     Completed   0          13s
native-vv47n   0/2     Completed   0          14s
14s: now

kubectl get jobs,pods
----
----
NAME               STATUS     COMPLETIONS   DURATION   AGE
job.batch/native   Complete   1/1           14s        14s

NAME               READY   STATUS      RESTARTS   AGE
pod/native-vv47n   0/2     Completed   0          14s
----
----

why pod/1
----
13s: pod phase: the pod has succeeded: 1 container ended with exit code 0
