# Several containers: the last one out.
#
# A pod ends when all of its containers have ended. A helper that never ends, a
# proxy or a log shipper beside the work, keeps the pod Running and the Job
# active, though the work is long done (kubernetes/kubernetes#25908). Since 1.29
# such a helper belongs among the init containers with restartPolicy Always
# (KEP-753): then it does not count.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: quick
  run: succeed after 5s
- container: slow
  run: succeed after 20s
- container: shipper
  run: hang
----

# Two that end: the pod is done when the slower one is.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: both-end}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: quick, image: busybox:1.36}
      - {name: slow, image: busybox:1.36}
----
job.batch/both-end created

watch pods
----
NAME             READY   STATUS    RESTARTS   AGE
both-end-nqsxz   0/2     Pending   0          0s
both-end-nqsxz   0/2     Pending   0          0s
both-end-nqsxz   2/2     Running   0          0s
both-end-nqsxz   1/2     NotReady   0          5s
both-end-nqsxz   0/2     Completed   0          20s
both-end-nqsxz   0/2     Completed   0          21s
21s: now

kubectl get jobs
----
NAME       STATUS     COMPLETIONS   DURATION   AGE
both-end   Complete   1/1           21s        21s

# And one that does not end.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: never-ends}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: quick, image: busybox:1.36}
      - {name: slow, image: busybox:1.36}
      - {name: shipper, image: busybox:1.36}
----
job.batch/never-ends created

run 24h
----
24h0m21s: now

kubectl get jobs
----
NAME         STATUS     COMPLETIONS   DURATION   AGE
both-end     Complete   1/1           21s        24h
never-ends   Running    0/1           24h        24h

kubectl get pods
----
NAME               READY   STATUS      RESTARTS   AGE
both-end-nqsxz     0/2     Completed   0          24h
never-ends-vxbzv   1/3     NotReady    0          24h

# READY 1/3 and NotReady are the hint. Which container it is, the status of the
# pod shows: each has a state of its own (status.containerStatuses, in the order
# of their names).

containers pod/2
----
quick: terminated at 26s, Completed, exit code 0
shipper: running since 21s
slow: terminated at 41s, Completed, exit code 0

# Nothing is going to happen any more.

until idle events
----
24h0m21s: now

kubectl get jobs never-ends
----
NAME         STATUS    COMPLETIONS   DURATION   AGE
never-ends   Running   0/1           24h        24h
