# A sidecar's startupProbe delays all the containers that follow it.
#
# The next init container starts only after the probe has succeeded. Here the
# proxy responds after 15s, and the kubelet probes it every 10s. The container
# "init" therefore starts at 20s, and "main" starts at 21s.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: proxy, run: {do: hang, onProbe: {answersAfter: 15s}}}
- {container: init, run: succeed after 1s}
- {run: {do: hang, onProbe: {unhealthyAfter: 1m, output: "queue: connection reset"}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: behind-a-proxy}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - name: proxy
        image: proxy:1
        restartPolicy: Always
        startupProbe: {tcpSocket: {port: 15000}}
      - {name: init, image: busybox:1}
      containers:
      - name: main
        image: worker:1
        livenessProbe: {exec: {command: [check]}, failureThreshold: 2}
----
job.batch/behind-a-proxy created

run 19s events
----
0s: SuccessfulCreate job/behind-a-proxy: Created pod: behind-a-proxy-f69fn
0s: Scheduled pod/behind-a-proxy-f69fn: Successfully assigned default/behind-a-proxy-f69fn to node-1
0s: Pulling pod/behind-a-proxy-f69fn: Pulling image "proxy:1"
0s: Pulled pod/behind-a-proxy-f69fn: Successfully pulled image "proxy:1" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/behind-a-proxy-f69fn: Container created
0s: Started pod/behind-a-proxy-f69fn: Container started
10s: Unhealthy pod/behind-a-proxy-f69fn: Startup probe failed: dial tcp :15000: connect: connection refused
19s: now

kubectl get pods
----
NAME                   READY   STATUS     RESTARTS   AGE
behind-a-proxy-f69fn   0/2     Init:0/2   0          19s

run 3s events
----
20s: Pulling pod/behind-a-proxy-f69fn: Pulling image "busybox:1"
20s: Pulled pod/behind-a-proxy-f69fn: Successfully pulled image "busybox:1" in 0s (0s including waiting). Image size: 0 bytes.
20s: Created pod/behind-a-proxy-f69fn: Container created
20s: Started pod/behind-a-proxy-f69fn: Container started
21s: Pulling pod/behind-a-proxy-f69fn: Pulling image "worker:1"
21s: Pulled pod/behind-a-proxy-f69fn: Successfully pulled image "worker:1" in 0s (0s including waiting). Image size: 0 bytes.
21s: Created pod/behind-a-proxy-f69fn: Container created
21s: Started pod/behind-a-proxy-f69fn: Container started
22s: now

# Later, "main" fails its livenessProbe twice. With restartPolicy Never, the
# kubelet stops the container and does not restart it. No regular container is
# left, so the kubelet also stops the sidecar, and the pod fails.
run events
----
1m30s: Unhealthy pod/behind-a-proxy-f69fn: Liveness probe failed: queue: connection reset (x2 until 1m40s)
1m40s: Killing pod/behind-a-proxy-f69fn: Stopping container proxy
1m40s: Killing pod/behind-a-proxy-f69fn: Stopping container main
1m41s: BackoffLimitExceeded job/behind-a-proxy: Job has reached the specified backoff limit
1m41s: now

kubectl get jobs
----
NAME             STATUS   COMPLETIONS   DURATION   AGE
behind-a-proxy   Failed   0/1           101s       101s
