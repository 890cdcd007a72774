# What may go wrong in a cluster.

cluster names=numbered nodes=a:1,b:1 start=500ms
do succeed after 1m

job pi never parallelism=3 completions=3
----
job.batch/pi created

run 10s
----
10s: now

get pods -o wide
----
NAME       READY   STATUS    RESTARTS   AGE   IP       NODE     NOMINATED NODE   READINESS GATES
pi-00001   1/1     Running   0          10s   <none>   a        <none>           <none>
pi-00002   1/1     Running   0          10s   <none>   b        <none>           <none>
pi-00003   0/1     Pending   0          10s   <none>   <none>   <none>           <none>

# There is room for two. A third node takes the third pod.

node add c pods=1

run 1s
----
11s: now

evict pod/1
----
pod/pi-00001 evicted

condition pod/2 example.com/Marked=True

show pod/2 status.phase
----
status.phase: Running

# A node that is cut off keeps its pods running; the cluster gives them up after five minutes and
# 50 seconds.

node lose c

run 10m
----
10m11s: now

get nodes
----
NAME   STATUS     ROLES    AGE   VERSION
a      Ready      <none>   10m   v1.37.4
b      Ready      <none>   10m   v1.37.4
c      NotReady   <none>   10m   v1.37.4

get pods
----
NAME       READY   STATUS        RESTARTS   AGE
pi-00001   0/1     Error         0          10m
pi-00002   0/1     Completed     0          10m
pi-00003   1/1     Terminating   0          10m
pi-00004   0/1     Completed     0          9m50s
pi-00005   0/1     Completed     0          4m9s

node recover c

# A closed node takes no new pods.

node cordon a
node cordon b
node cordon c

job e
----
job.batch/e created

run 1m
----
11m11s: now

get pods -l job-name=e
----
NAME      READY   STATUS    RESTARTS   AGE
e-00001   0/1     Pending   0          60s

node uncordon a

run
----
12m12.5s: now

# A quota refuses pods, and the Job controller goes on trying.

quota few pods=0

job more
----
job.batch/more created

run 5s events
----
12m12s: FailedCreate job/more: Error creating: pods "more-x0001" is forbidden: exceeded quota: few, requested: pods=1, used: pods=0, limited: pods=0
12m13s: FailedCreate job/more: Error creating: pods "more-x0002" is forbidden: exceeded quota: few, requested: pods=1, used: pods=0, limited: pods=0
12m15s: FailedCreate job/more: Error creating: pods "more-x0003" is forbidden: exceeded quota: few, requested: pods=1, used: pods=0, limited: pods=0
12m17.5s: now

controller restart job

# While the CronJob controller is stopped, slots are missed. It makes up for the latest one only.

cluster names=numbered
do succeed after 5s

cronjob tick '* * * * *'
----
cronjob.batch/tick created

controller stop cronjob

run 150s
----
2m30s: now

controller start cronjob

slots cronjob/tick for=2m
----
Thu 2026-01-01 00:02:00 UTC: Run 30s later, Complete after 6s
Thu 2026-01-01 00:03:00 UTC: Run 100ms later, Complete after 6s
Thu 2026-01-01 00:04:00 UTC: Run 100ms later, Complete after 6s

why cronjob/tick
----
2m30s: spec.schedule: the scheduled time 2026-01-01T00:02:00Z has arrived: creating Job tick-29453762
2m30s: spec.schedule: waiting for the next scheduled time
2m36s: status.active: Job tick-29453762 has ended (Complete): it is no longer active
3m0.1s: spec.schedule: the scheduled time 2026-01-01T00:03:00Z has arrived: creating Job tick-29453763
3m0.1s: spec.schedule: waiting for the next scheduled time
3m6.1s: status.active: Job tick-29453763 has ended (Complete): it is no longer active
4m0.1s: spec.schedule: the scheduled time 2026-01-01T00:04:00Z has arrived: creating Job tick-29453764
4m0.1s: spec.schedule: waiting for the next scheduled time
4m6.1s: status.active: Job tick-29453764 has ended (Complete): it is no longer active
