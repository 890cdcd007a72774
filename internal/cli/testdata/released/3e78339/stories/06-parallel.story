# 6. completions and parallelism: the same work many times.
#
# Ten reports are to be made, and three may be made at a time. completions is how many pods
# have to succeed, parallelism how many may run.

cluster names=numbered
do succeed after 10s

job reports never completions=10 parallelism=3
----
job.batch/reports created

run 15s
----
15s: now

get jobs,pods
----
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/reports   Running   3/10          15s        15s

NAME                READY   STATUS      RESTARTS   AGE
pod/reports-00001   0/1     Completed   0          15s
pod/reports-00002   0/1     Completed   0          15s
pod/reports-00003   0/1     Completed   0          15s
pod/reports-00004   1/1     Running     0          4s
pod/reports-00005   1/1     Running     0          4s
pod/reports-00006   1/1     Running     0          4s
----
----

run
----
44s: now

get jobs
----
NAME      STATUS     COMPLETIONS   DURATION   AGE
reports   Complete   10/10         44s        44s

expect job/reports status=Complete succeeded=10 pods=10

# parallelism can be changed while the Job runs. 0 makes a pause: no pods are made, and those
# that run are deleted.

job more never completions=10 parallelism=3
----
job.batch/more created

run 15s
----
59s: now

patch job more -p '{"spec": {"parallelism": 0}}'
----
job.batch/more patched

run 1m
----
1m59s: now

get jobs more
----
NAME   STATUS    COMPLETIONS   DURATION   AGE
more   Running   3/10          75s        75s

# What has succeeded stays counted. (spec.suspend does the same, and also stops the clock of
# the deadline.)

patch job more -p '{"spec": {"parallelism": 5}}'
----
job.batch/more patched

run
----
2m21s: now

expect job/more status=Complete succeeded=10
