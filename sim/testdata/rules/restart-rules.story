# In a pod with restartPolicy Never, restart rules do not use up backoffLimit.
#
# A container can have its own restartPolicy, and restartPolicyRules that override
# it (KEP-5307). Here a rule restarts the container in the same pod after exit
# code 42. The pod does not fail, so the backoffLimit of 0 is not exceeded. The
# third run exits with 1, which fails the pod and the Job.
#
# The Job controller counts restarts only if the pod template has restartPolicy
# OnFailure (pastBackoffLimitOnFailure). With Never, the number of restarts is
# unlimited, and only CrashLoopBackOff slows them down.

do exit 42 x2 after 5s, exit 1 after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: ruled}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox:1.36
        restartPolicy: Never
        restartPolicyRules:
        - action: Restart
          exitCodes: {operator: In, values: [42]}
----
job.batch/ruled created

run events
----
0s: SuccessfulCreate job/ruled: Created pod: ruled-5nzjh
0s: Scheduled pod/ruled-5nzjh: Successfully assigned default/ruled-5nzjh to node-1
0s: Pulling pod/ruled-5nzjh: Pulling image "busybox:1.36"
0s: Pulled pod/ruled-5nzjh: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/ruled-5nzjh: Container created (x3 until 20s)
0s: Started pod/ruled-5nzjh: Container started (x3 until 20s)
5s: Pulled pod/ruled-5nzjh: Container image "busybox:1.36" already present on machine and can be accessed by the pod (x2 until 20s)
10s: BackOff pod/ruled-5nzjh: Back-off restarting failed container main in pod ruled-5nzjh_default(a3389b13-9638-475e-ab42-0db478be0e45)
26s: BackoffLimitExceeded job/ruled: Job has reached the specified backoff limit
26s: now

why job/ruled
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
26s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
26s: tracking finalizers: pod ruled-5nzjh counts as failed: the totals are 0 succeeded and 1 failed

why pod/ruled-5nzjh
----
5s: container restart rules: container main ended with exit code 42, so restartPolicyRules[0] restarts it
10s: container restart rules: container main ended with exit code 42, so restartPolicyRules[0] restarts it
10s: CrashLoopBackOff: container main restarts 10s after run 2 ended
25s: pod phase: the pod has failed: container main ended with exit code 1 and is not restarted

kubectl get pods
----
NAME          READY   STATUS   RESTARTS      AGE
ruled-5nzjh   0/1     Error    2 (16s ago)   26s

# If the pod has restartPolicy OnFailure, the same two restarts do count. They
# reach the backoffLimit of 2, so the pod is deleted during its third run.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: counted}
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: main
        image: busybox:1.36
        restartPolicy: Never
        restartPolicyRules:
        - action: Restart
          exitCodes: {operator: In, values: [42]}
----
job.batch/counted created

run
----
48s: now

why job/counted
----
26s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
47s: spec.backoffLimit: 2 restarts of containers in unfinished pods: the limit of 2 is reached
47s: FailureTarget: the Job fails: deleting 1 active pod
47s: tracking finalizers: pod counted-plv8c counts as failed: the totals are 0 succeeded and 1 failed
47s: FailureTarget: the Job will fail after 1 terminating pod has ended
