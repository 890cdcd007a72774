# A Job ends; that is all there is to it.
#
# A Deployment keeps programs running: one that exits is started again, with 0
# or without. A Job runs its program until it has succeeded, which means that it
# has exited with 0, and then leaves it alone. People also expect a Job to come
# round again, like a line of a crontab. It does not: a Job has no schedule of
# its own. That is what a CronJob is for, which makes a new Job each time
# (kubernetes.io/docs/concepts/workloads/controllers/job).

do succeed after 5s saying "3.14159"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created

# The program ends after five seconds. The controller is notified of it and waits
# for one second more, so that one sync serves many events (SyncJobBatchPeriod).

run events
----
0s: SuccessfulCreate job/pi: Created pod: pi-cwk8l
0s: Scheduled pod/pi-cwk8l: Successfully assigned default/pi-cwk8l to node-1
0s: Pulling pod/pi-cwk8l: Pulling image "perl:5.34"
0s: Pulled pod/pi-cwk8l: Successfully pulled image "perl:5.34" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/pi-cwk8l: Container created
0s: Started pod/pi-cwk8l: Container started
6s: Completed job/pi: Job completed
6s: now

kubectl get jobs,pods
----
----
NAME           STATUS     COMPLETIONS   DURATION   AGE
job.batch/pi   Complete   1/1           6s         6s

NAME           READY   STATUS      RESTARTS   AGE
pod/pi-cwk8l   0/1     Completed   0          6s
----
----

# And now nothing happens any more: not in an hour, and not ever. (To run until
# the cluster is idle takes no time at all.)

run 1h
----
1h0m6s: now

kubectl get jobs,pods
----
----
NAME           STATUS     COMPLETIONS   DURATION   AGE
job.batch/pi   Complete   1/1           6s         60m

NAME           READY   STATUS      RESTARTS   AGE
pod/pi-cwk8l   0/1     Completed   0          60m
----
----

until idle events
----
1h0m6s: now

# Who wants the program to run again makes a Job of another name, or deletes
# this one and makes it anew.

kubectl delete job pi
----
job.batch "pi" deleted from default namespace

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created

run
----
1h0m12s: now

kubectl get jobs,pods
----
----
NAME           STATUS     COMPLETIONS   DURATION   AGE
job.batch/pi   Complete   1/1           6s         6s

NAME           READY   STATUS      RESTARTS   AGE
pod/pi-xlk6r   0/1     Completed   0          6s
----
----
