# Whether deleting a Job also deletes its pods depends on the client.
#
# By default, the API server orphans the pods of a deleted Job. This default dates
# from before Jobs used owner references, and stays for compatibility
# (jobStrategy.DefaultGarbageCollectionPolicy). kubectl delete requests background
# deletion instead, so the garbage collector deletes the pods. A program that uses
# a client library must request that itself.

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

# "delete-through-api" sends DELETE /apis/batch/v1/namespaces/default/jobs/pi
# without a propagation policy. The response contains a warning.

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

# The pods keep running, without an owner or the Job's finalizer. You can still
# find them by their job-name label. ("pod/1" means the first pod.)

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

# Now create the Job again, and delete it with kubectl. This time the pods are
# deleted too.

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
