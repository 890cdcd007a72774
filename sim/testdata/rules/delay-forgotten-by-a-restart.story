# A restart of the Job controller resets the Job-wide back-off between pods.
#
# The controller keeps the number of consecutive failures and the time of the last
# failure in memory (backoffStore). The Job's status has only the total number of
# failures. After a restart, the controller therefore creates the next pod
# immediately, and the back-off starts again at 10s. backoffLimit is not affected,
# because it uses the total in the status. With backoffLimitPerIndex, each index
# has its own back-off, which survives a restart.

do fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: job}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/job created

# At 1m40s, four pods have failed, and the fifth is due at 2m34s. The controller
# then restarts, and creates the fifth pod immediately.

run 100s
----
1m40s: now

pods
----
job-thkcr: created at 0s, Error
job-bf9vr: created at 11s, Error
job-pqmg7: created at 32s, Error
job-cnkvn: created at 1m13s, Error

controller restart job

run
----
2m13s: now

pods
----
job-thkcr: created at 0s, Error
job-bf9vr: created at 11s, Error
job-pqmg7: created at 32s, Error
job-cnkvn: created at 1m13s, Error
job-n6mr7: created at 1m40s, Error
job-svv6g: created at 1m51s, Error
job-t86tk: created at 2m12s, Error

why job/job from=100s
----
1m40s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m41s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
1m41s: tracking finalizers: pod job-n6mr7 counts as failed: the totals are 0 succeeded and 5 failed
1m51s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m52s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
1m52s: tracking finalizers: pod job-svv6g counts as failed: the totals are 0 succeeded and 6 failed
2m12s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
2m13s: spec.backoffLimit: 7 pods have failed, more than the limit of 6
2m13s: tracking finalizers: pod job-t86tk counts as failed: the totals are 0 succeeded and 7 failed
