# With restartPolicy Never, a restart rule and a failed probe can stall a Job.
#
# This pod and its only container both have restartPolicy Never. The container has
# a rule that restarts it after any non-zero exit code. When its livenessProbe
# fails, the kubelet considers only the restartPolicy. It concludes that the pod
# has nothing left to run, and stops the pod's sandbox (computePodActions).
#
# The container's exit code then matches the rule, so the pod stays in phase
# Running, although kubectl shows Error. But a pod with restartPolicy Never gets
# no new sandbox, so the container never restarts. The Job is stuck until its
# deadline of one hour.

apply
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {do: hang, onProbe: {unhealthyAfter: 15s}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  activeDeadlineSeconds: 3600
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox:1.36
        livenessProbe: {exec: {command: [check]}}
        restartPolicy: Never
        restartPolicyRules:
        - {action: Restart, exitCodes: {operator: NotIn, values: [0]}}
----
job.batch/report created

run 30m
----
30m0s: now

kubectl get jobs,pods
----
----
NAME               STATUS    COMPLETIONS   DURATION   AGE
job.batch/report   Running   0/1           30m        30m

NAME               READY   STATUS   RESTARTS   AGE
pod/report-2mzrw   0/1     Error    0          30m
----
----

run
----
1h0m1s: now

kubectl get jobs
----
NAME     STATUS   COMPLETIONS   DURATION   AGE
report   Failed   0/1           60m        60m
