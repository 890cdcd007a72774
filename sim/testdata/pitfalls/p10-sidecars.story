# A sidecar that runs as a regular container keeps a Job from completing.
#
# A pod succeeds only when all its regular containers have exited. A proxy that
# never exits therefore keeps the pod Running and the Job active
# (kubernetes/kubernetes#25908). After the main container exits, kubectl shows the
# pod as NotReady, with READY 1/2.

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

# One fix is a native sidecar, which is an init container with restartPolicy
# Always (KEP-753; added in Kubernetes 1.28, and on by default since 1.29). The
# kubelet starts the sidecar before the main container, and stops it after the
# main container exits. The sidecar's exit code does not affect the pod's phase.
# Here the proxy takes 3s to stop and exits with 1, but the pod succeeds.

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
