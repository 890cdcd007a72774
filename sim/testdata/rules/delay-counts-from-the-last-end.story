# The back-off normally counts from when the failed pod's last container exited.
#
# Here the container "main" fails at 5s, but "helper" runs until 20s. The pod's
# finish time is therefore 20s (getFinishedTime), and its replacement is created
# 10s later, at 30s.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: main
  run: fail after 5s, succeed after 5s
- container: helper
  run: succeed after 20s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: two}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: main, image: busybox:1.36}
      - {name: helper, image: busybox:1.36}
----
job.batch/two created

run
----
51s: now

pods
----
two-skmfk: created at 0s, Error
two-nrprj: created at 30s, Completed

why job/two
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
21s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
21s: tracking finalizers: pod two-skmfk counts as failed: the totals are 0 succeeded and 1 failed
30s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
51s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
51s: tracking finalizers: pod two-nrprj counts as succeeded: the totals are 1 succeeded and 1 failed

# With the default podReplacementPolicy, the Job counts a deleted pod as failed
# before it has stopped. This pod is still ready and its container has not exited,
# so the back-off counts from the deletion request (deletionTimestamp minus the
# grace period). The pod takes 25s to stop, but its replacement is created after
# 10s.

cluster

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {after: 25s}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: deleted}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/deleted created

run 60s
----
1m0s: now

kubectl delete pod -l job-name=deleted
----
pod "deleted-95dmg" deleted from default namespace

run 12s
----
1m12s: now

why job/deleted
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m1s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
1m1s: tracking finalizers: pod deleted-95dmg counts as failed: the totals are 0 succeeded and 1 failed
1m10s: spec.parallelism: 0 pods are active, 1 is desired: creating 1

kubectl get pods
----
NAME            READY   STATUS        RESTARTS   AGE
deleted-95dmg   1/1     Terminating   0          72s
deleted-w4jgn   1/1     Running       0          2s

show pod/1 metadata.deletionTimestamp metadata.deletionGracePeriodSeconds
----
metadata.deletionTimestamp: 2026-01-01T00:01:30Z
metadata.deletionGracePeriodSeconds: 30
