# A new Job can be delayed by an earlier Job of the same name.
#
# The controller does not sync a Job until its cache shows the controller's own
# writes for that Job. It tracks these writes by the Job's name
# (ConsistencyStore), so writes to the earlier Job's pods count too.
#
# Here the cache lags by 5s. The first Job is deleted at 30s. At 35s, the
# controller removes the finalizer from that Job's pod, and this write reaches the
# cache at 40s. The second Job is created at 31s, and the controller sees it at
# 36s. The controller retries the sync after 1s, 2s and 4s, so it creates the pod
# at 43s, in the first retry after 40s.

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
watchLag: {job-controller: 5s}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onTerm: {ignore: true}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run 30s
----
30s: now

kubectl delete job report
----
job.batch "report" deleted from default namespace

run 1s
----
31s: now

kubectl create job report --image=busybox:1.36
----
job.batch/report created

run 20s
----
51s: now

pods
----
report-2mzrw: created at 5s, Terminating
report-vsns4: created at 43s, Running
