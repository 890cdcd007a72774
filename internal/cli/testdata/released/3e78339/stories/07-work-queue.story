# 7. A work queue: pods that share what is to be done.
#
# Here the Job does not know how much there is to do. There is a queue, outside of Kubernetes,
# and each pod takes items from it until it is empty. So there is a parallelism, and no
# completions.
#
# This queue has 20 items, and each takes 2 seconds. A Workload says so; it is the long form of
# "do".

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    workQueue:
      items: 20
      item: succeed after 2s
----

job consumers never parallelism=5
----
job.batch/consumers created

run 5s
----
5s: now

get jobs,pods
----
----
NAME                  STATUS    COMPLETIONS   DURATION   AGE
job.batch/consumers   Running   0/1 of 5      5s         5s

NAME                  READY   STATUS    RESTARTS   AGE
pod/consumers-00001   1/1     Running   0          5s
pod/consumers-00002   1/1     Running   0          5s
pod/consumers-00003   1/1     Running   0          5s
pod/consumers-00004   1/1     Running   0          5s
pod/consumers-00005   1/1     Running   0          5s
----
----

run
----
9s: now

get jobs,pods
----
----
NAME                  STATUS     COMPLETIONS   DURATION   AGE
job.batch/consumers   Complete   5/1 of 5      9s         9s

NAME                  READY   STATUS      RESTARTS   AGE
pod/consumers-00001   0/1     Completed   0          9s
pod/consumers-00002   0/1     Completed   0          9s
pod/consumers-00003   0/1     Completed   0          9s
pod/consumers-00004   0/1     Completed   0          9s
pod/consumers-00005   0/1     Completed   0          9s
----
----

# Five workers, four items each: eight seconds. When the first pod succeeds, the Job takes the
# queue to be empty: it makes no new pods, and is complete when the others have ended.

expect job/consumers status=Complete duration<12s pods=5
