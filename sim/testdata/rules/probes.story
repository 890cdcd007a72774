# A livenessProbe can fail a Job whose program starts slowly.
#
# This program needs 40s before it responds to probes, but its livenessProbe gives
# up after 30s (by default, three failures, 10s apart). The kubelet therefore
# restarts the container each time before it becomes ready. With restartPolicy
# OnFailure, each restart counts toward backoffLimit, so the Job fails although
# the program never crashed.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: succeed after 2m, onProbe: {answersAfter: 40s}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: slow}
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: main
        image: server:1
        livenessProbe: {httpGet: {path: /healthz, port: 8080}}
        readinessProbe: {tcpSocket: {port: 8080}}
----
job.batch/slow created

run 2m events
----
0s: SuccessfulCreate job/slow: Created pod: slow-s76zv
0s: Scheduled pod/slow-s76zv: Successfully assigned default/slow-s76zv to node-1
0s: Pulling pod/slow-s76zv: Pulling image "server:1"
0s: Pulled pod/slow-s76zv: Successfully pulled image "server:1" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/slow-s76zv: Container created (x3 until 1m0s)
0s: Started pod/slow-s76zv: Container started (x3 until 1m0s)
0s: Unhealthy pod/slow-s76zv: Readiness probe failed: dial tcp :8080: connect: connection refused (x12 until 1m0s)
10s: Unhealthy pod/slow-s76zv: Liveness probe failed: HTTP probe failed with statuscode: 503 (x6 until 1m0s)
30s: Killing pod/slow-s76zv: Container main failed liveness probe, will be restarted (x2 until 1m0s)
30s: Pulled pod/slow-s76zv: Container image "server:1" already present on machine and can be accessed by the pod (x2 until 1m0s)
1m1s: SuccessfulDelete job/slow: Deleted pod: slow-s76zv
1m1s: Killing pod/slow-s76zv: Stopping container main
1m2s: BackoffLimitExceeded job/slow: Job has reached the specified backoff limit
2m0s: now

kubectl get pods
----
No resources found in default namespace.

run
----
2m0s: now

why job/slow
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m1s: spec.backoffLimit: 2 restarts of containers in unfinished pods: the limit of 2 is reached
1m1s: FailureTarget: the Job fails: deleting 1 active pod
1m1s: tracking finalizers: pod slow-s76zv counts as failed: the totals are 0 succeeded and 1 failed
1m1s: FailureTarget: the Job will fail after 1 terminating pod has ended

# The fix is a startupProbe, because the other probes do not run until it has
# succeeded. This pod becomes ready after 40s, and the Job completes.
apply
apiVersion: batch/v1
kind: Job
metadata: {name: patient}
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: main
        image: server:1
        startupProbe: {httpGet: {path: /healthz, port: 8080}, failureThreshold: 30}
        livenessProbe: {httpGet: {path: /healthz, port: 8080}}
        readinessProbe: {tcpSocket: {port: 8080}}
----
job.batch/patient created

run 35s events
----
2m0s: SuccessfulCreate job/patient: Created pod: patient-2dnzw
2m0s: Scheduled pod/patient-2dnzw: Successfully assigned default/patient-2dnzw to node-1
2m0s: Pulled pod/patient-2dnzw: Container image "server:1" already present on machine and can be accessed by the pod
2m0s: Created pod/patient-2dnzw: Container created
2m0s: Started pod/patient-2dnzw: Container started
2m10s: Unhealthy pod/patient-2dnzw: Startup probe failed: HTTP probe failed with statuscode: 503 (x3 until 2m30s)
2m35s: now

show job/patient status.ready
----
status.ready: 0

run 10s events
----
2m45s: now

show job/patient status.ready
----
status.ready: 1

run
----
4m1s: now

kubectl get jobs
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
patient   Complete   1/1           2m1s       2m1s
slow      Failed     0/1           4m1s       4m1s
