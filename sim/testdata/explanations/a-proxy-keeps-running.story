# One container keeps the pod from ending.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: istio-proxy, run: hang}
- {container: main, run: succeed after 20s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: export}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1"}, {name: istio-proxy, image: "proxy:1"}]
----
job.batch/export created

run 10m
----
10m0s: now

result
----
Job export has not finished after 10m.
Pod export-00001 is still running container istio-proxy, although container main exited with code 0.
A pod ends only when all its containers have ended. If one is only a helper, make it a native sidecar (an init container with restartPolicy: Always).

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: istio-proxy, run: hang}
- {container: main, run: succeed after 20s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: job-deadline}
spec:
  activeDeadlineSeconds: 300
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1"}, {name: istio-proxy, image: "proxy:1"}]
----
job.batch/job-deadline created

run
----
5m1s: now

result
----
Job job-deadline failed after 5m1s: DeadlineExceeded.
The Job reached its activeDeadlineSeconds of 300. The whole time was spent running containers.
At the deadline pod job-deadline-00001 was still running container istio-proxy, although container main exited with code 0.
A pod ends only when all its containers have ended. If one is only a helper, make it a native sidecar (an init container with restartPolicy: Always).
The Job controller deleted the unfinished pod with its logs.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: istio-proxy, run: hang}
- {container: main, run: succeed after 20s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pod-deadline}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      activeDeadlineSeconds: 300
      containers: [{name: main, image: "app:1"}, {name: istio-proxy, image: "proxy:1"}]
----
job.batch/pod-deadline created

run
----
5m1s: now

result
----
Job pod-deadline failed after 5m1s: BackoffLimitExceeded.
Pod pod-deadline-00001 failed: the pod exceeded its own activeDeadlineSeconds of 300, because container istio-proxy kept running after the others had ended.
With 1 failed pod, the Job exceeded its backoffLimit of 0.
