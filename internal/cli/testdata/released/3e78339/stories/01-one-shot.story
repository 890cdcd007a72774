# 1. A Job runs a pod until it succeeds.
#
# Each lesson is a story: what stands behind # is for you, all other lines are commands,
# and below ---- is what they print. Play them with "jobsim play examples/lessons", or go on
# from the end of one with "jobsim shell examples/lessons/01-one-shot.story".
#
# In these lessons pods have numbers in their names, where a cluster has five random letters.

cluster names=numbered

# There is no real program here: "do" says what the containers do. This one takes 3 seconds.

do succeed after 3s saying "3.14159"

# And this is a Job, as you would give it to kubectl. The template is a pod; the Job makes
# pods of it.

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: pi
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: perl:5.34
        command: ["perl", "-Mbignum=bpi", "-wle", "print bpi(5)"]
----
job.batch/pi created

# Time stands still until you let it pass. One second:

run 1s
----
1s: now

get jobs,pods
----
----
NAME           STATUS    COMPLETIONS   DURATION   AGE
job.batch/pi   Running   0/1           1s         1s

NAME           READY   STATUS    RESTARTS   AGE
pod/pi-00001   1/1     Running   0          1s
----
----

# "run" alone goes on until all is over.

run
----
4s: now

get jobs,pods
----
----
NAME           STATUS     COMPLETIONS   DURATION   AGE
job.batch/pi   Complete   1/1           4s         4s

NAME           READY   STATUS      RESTARTS   AGE
pod/pi-00001   0/1     Completed   0          4s
----
----

# The Job is complete. It stays, and so does its pod, so that you can look at the log. They
# are there until somebody deletes the Job.

logs job/pi
----
3.14159

delete job pi
----
job.batch "pi" deleted from default namespace

run
----
4s: now

get jobs,pods
----
No resources found in default namespace.
