# Delete a Job, and its pods stay. Or go.
#
# It depends on who asks. The API leaves the pods of a Job alone unless told
# otherwise; so it was when Jobs had no owner references, and so it has to stay
# (jobStrategy.DefaultGarbageCollectionPolicy). kubectl delete asks for
# background deletion, and the garbage collector takes the pods. So "kubectl does
# it" proves nothing about what a program with a client library will do.

do succeed after 1h

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created

run 10s
----
10s: now

# First through the API, with nothing said: DELETE /apis/batch/v1/namespaces/
# default/jobs/pi. The answer carries a warning.

delete-through-api job/pi
----
Warning: child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning

run 1m
----
1m10s: now

kubectl get jobs,pods
----
NAME           READY   STATUS    RESTARTS   AGE
pod/pi-89v8s   1/1     Running   0          70s
pod/pi-cwk8l   1/1     Running   0          70s

# The pods run on, without an owner and without the finalizer. They are found by
# the label that the Job left on them.

show pod/1 metadata.ownerReferences metadata.finalizers
----
metadata.ownerReferences: none
metadata.finalizers: none

kubectl get pods -l job-name=pi
----
NAME       READY   STATUS    RESTARTS   AGE
pi-89v8s   1/1     Running   0          70s
pi-cwk8l   1/1     Running   0          70s

kubectl delete pods -l job-name=pi
----
pod "pi-89v8s" deleted from default namespace
pod "pi-cwk8l" deleted from default namespace

run 1m
----
2m10s: now

kubectl get pods
----
No resources found in default namespace.

# Now kubectl. The pods go with the Job.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created

run 10s
----
2m20s: now

kubectl get pods
----
NAME       READY   STATUS    RESTARTS   AGE
pi-hlr5c   1/1     Running   0          10s
pi-xlk6r   1/1     Running   0          10s

kubectl delete job pi
----
job.batch "pi" deleted from default namespace

run 1m
----
3m20s: now

kubectl get jobs,pods
----
No resources found in default namespace.
