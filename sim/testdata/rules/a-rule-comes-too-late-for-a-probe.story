# A restart rule does not bring back the last container after a failed probe.
#
# The container has restartPolicy Never, and a rule that restarts it after any failure. When its
# livenessProbe fails the kubelet looks at the policy alone, finds that nothing of the pod is to
# run any more, and stops its sandbox (computePodActions). Then the rule says that the pod has
# not ended; but a pod with Never gets no other sandbox. It stays so until the deadline of the Job.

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
