# Init containers and sidecars are containers too.

cluster names=numbered pull=2s
do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: proxy, run: hang}
- {container: "*", run: succeed after 5s}
----

apply
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  restartPolicy: Never
  initContainers:
  - {name: prepare, image: busybox:1.36}
  - {name: proxy, image: envoy:1.30, restartPolicy: Always}
  containers:
  - {name: main, image: nginx:1.27}
----
pod/web created

run 1s
----
1s: now

waiting
----
web: container prepare: PodInitializing
web: container proxy: PodInitializing
web: container main: PodInitializing

run 30s
----
31s: now

containers pod/web
----
prepare: terminated at 7s, Completed, exit code 0
proxy: terminated at 16s, Error, exit code 143
main: terminated at 16s, Completed, exit code 0
