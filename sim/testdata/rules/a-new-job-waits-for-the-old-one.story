# A Job waits for what was written to the pods of the one before it.
#
# The controller does nothing for a Job until its cache shows what it has written for that Job, and it
# keeps these writes by the Job's name (ConsistencyStore). Here the cache is 5 s late. The Job is deleted
# at 30 s, and at 35 s the controller lets go of its pod. Another Job of that name is created at 31 s and
# seen at 36 s, but gets its pod only at the first try after 40 s.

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
