defaults v11
apply -f after-init.yaml
run
----
10m1s: now

why job/etl
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m6s: pod failure back-off: 1 consecutive failure: the next pod is created after a back-off of 10s
1m6s: tracking finalizers: pod etl-sngjg counts as failed: the totals are 0 succeeded and 1 failed
1m15s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
10m0s: spec.activeDeadlineSeconds: the Job has been active for 10m0s, and 10m0s is the limit, so the Job fails
10m0s: FailureTarget: the Job fails: deleting 1 active pod
10m0s: tracking finalizers: pod etl-hz9sv counts as failed: the totals are 0 succeeded and 2 failed
10m0s: FailureTarget: the Job will fail after 1 terminating pod has ended
