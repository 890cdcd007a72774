defaults v10
apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
faults: [{component: job-controller, from: 5s, until: 40s}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec: {completions: 3, parallelism: 2, template: {spec: {restartPolicy: Never, containers: [{name: main, image: x}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules: [{run: "fail after 2s, succeed after 5s"}]
----
job.batch/report created

run
why job/report
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
2s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
2s: tracking finalizers: pod report-00001 counts as failed: the totals are 0 succeeded and 1 failed
6s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
6s: API server: 1 of 2 creations failed and 1 was not tried: the controller will retry, and does not count this as a pod failure
6s: tracking finalizers: pod report-00002 counts as succeeded: the totals are 1 succeeded and 1 failed
1m9s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
1m9s: tracking finalizers: pod report-00002 counts as succeeded: the totals are 1 succeeded and 1 failed
1m15s: spec.completions: 3 successes of 3 required, and no pod is active, so the Job has succeeded
1m15s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 3 succeeded and 1 failed

cluster names=numbered
apply
apiVersion: batch/v1
kind: Job
metadata: {name: logs}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: x, command: [sh, -c, "sleep 20; echo '  indented'; echo 'step; note: one'"]}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: probed}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: x, command: [sleep, infinity], livenessProbe: {exec: {command: ["false"]}, periodSeconds: 1}}]
      terminationGracePeriodSeconds: 1
----
job.batch/logs created
job.batch/probed created

run 1s
at 10s why pod/2
logs -f job/logs
----
10s: why pod/2
  5s: pod phase: the pod has failed: container main ended with exit code 137 and is not restarted
  indented
step; note: one
