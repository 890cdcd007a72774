# Restarts of init containers count toward backoffLimit.
#
# With OnFailure, the kubelet restarts a failed init container with the usual
# back-off. The Job controller includes these restarts in its count
# (pastBackoffLimitOnFailure), so a Job can fail before its main container has
# ever run.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: wait-for-db, run: fail after 5s}
- {container: main, run: succeed after 5s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: OnFailure
      initContainers: [{name: wait-for-db, image: busybox:1.36}]
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/migrate created

run 12s
----
12s: now

kubectl get pods
----
NAME            READY   STATUS                  RESTARTS     AGE
migrate-zgkv8   0/1     Init:CrashLoopBackOff   1 (2s ago)   12s

run
----
22s: now

why job/migrate
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
21s: spec.backoffLimit: 2 restarts of containers in unfinished pods: the limit of 2 is reached
21s: FailureTarget: the Job fails: deleting 1 active pod
21s: tracking finalizers: pod migrate-zgkv8 counts as failed: the totals are 0 succeeded and 1 failed
21s: FailureTarget: the Job will fail after 1 terminating pod has ended

# "unused" confirms that the workload's rule for the main container was never
# used.
unused
----
rule 2 (container main) (exit 0 after 5s)
