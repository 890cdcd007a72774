# A pod finishes only when all its containers have exited.
#
# A helper that never exits, such as a proxy or a log shipper, keeps the pod
# Running and the Job active after the work is done (kubernetes/kubernetes#25908).
# Since Kubernetes 1.29, you can declare the helper as a native sidecar, which is
# an init container with restartPolicy Always (KEP-753). It then does not keep the
# pod running.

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

# In the first Job, both containers exit. The pod completes when the slower
# container does, at 20s.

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

# The second Job adds the container "shipper", which never exits.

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

# READY 1/3 and the status NotReady hint at the problem. "containers" prints the
# state of each container in the second pod, sorted by name. Only "shipper" is
# still running.

containers pod/2
----
quick: terminated at 26s, Completed, exit code 0
shipper: running since 21s
slow: terminated at 41s, Completed, exit code 0

# "until idle" returns immediately, because nothing is left to simulate. This Job
# will never finish by itself.

until idle events
----
24h0m21s: now

kubectl get jobs never-ends
----
NAME         STATUS    COMPLETIONS   DURATION   AGE
never-ends   Running   0/1           24h        24h
