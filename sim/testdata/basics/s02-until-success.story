# A Job runs its program until it succeeds, and then stops.
#
# In a Deployment, a program that exits is started again, whatever its exit code.
# In a Job, a program that exits with 0 has succeeded, and is not started again. A
# Job also has no schedule. To repeat work on a schedule, use a CronJob, which
# creates a new Job each time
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

# The program exits at 5s, and the Job completes at 6s. The Job controller waits
# up to one second after a pod changes, so that one sync can handle many changes
# (SyncJobBatchPeriod).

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

# An hour later, the program has not run again, and it never will. "until idle"
# advances the clock until nothing more can happen, and here it returns at once.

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

# To run the program again, create a Job with another name, or delete this Job and
# create it again.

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
