defaults v12
cluster seed=7 pull=3s
do job/a succeed after 1m..5m
kubectl create job a --image=busybox -- sh -c 'exit 1'
----
job.batch/a created

cronjob c '*/10 * * * *'
----
cronjob.batch/c created

run 30s
----
30s: now

logs job/a
get jobs
----
NAME   STATUS    COMPLETIONS   DURATION   AGE
a      Running   0/1           30s        30s

watch pods 5m
----
NAME      READY   STATUS    RESTARTS   AGE
a-xbbnl   1/1     Running   0          30s
a-xbbnl   0/1     Completed   0          4m36s
a-xbbnl   0/1     Completed   0          4m37s
5m30s: now

logs job/a
do job/a oomKilled after 1m, succeed
watch pods 5m
----
NAME      READY   STATUS      RESTARTS   AGE
a-xbbnl   0/1     Completed   0          5m30s
c-29453770-mj7jz   0/1     Pending     0          0s
c-29453770-mj7jz   0/1     Pending     0          0s
c-29453770-mj7jz   0/1     ContainerCreating   0          0s
c-29453770-mj7jz   1/1     Running             0          3s
c-29453770-mj7jz   0/1     Completed           0          8s
c-29453770-mj7jz   0/1     Completed           0          9s
10m30s: now

within 2h run
----
2h10m30s: now

result
----
----
CronJob c created 13 Jobs.
13 Jobs completed after 6s to 9s. For example, c-29453770:
  No workload describes container main, so jobsim assumed that it succeeds after 5s.

Job a completed after 4m38s: 1 pod succeeded.
----
----
