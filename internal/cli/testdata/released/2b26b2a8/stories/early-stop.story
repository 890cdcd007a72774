defaults v9
apply -f ../../bdff94d9/stories/narrow.yaml
----
resourcequota/team created
job.batch/workers created

run
----
12m1s: now

get jobs
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
workers   Complete   3/1 of 4      12m        12m

cluster
do fail after 1s
apply -f ../../bdff94d9/stories/parts.yaml
----
job.batch/parts created

show job/parts spec.backoffLimit
----
spec.backoffLimit: 2147483647

run 10m
----
10m0s: now

result job/parts
----
Job parts has not finished after 10m.
Container main exited with code 1 and was restarted 12 times in all.
The kubelet waited 0s to 2m40s before each of the 12 restarts (CrashLoopBackOff).
2 pods of indexes 0 and 1 are in CrashLoopBackOff: container main exited with code 1.
Job parts would retry forever: its pods cannot succeed, and backoffLimitPerIndex does not count restarts.
