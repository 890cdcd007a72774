# kubectl commands that wait. The messages are those of k8s.io/kubectl.

cluster names=numbered
do succeed after 10s
job pi

wait --for=condition=complete job/pi --timeout=0
----
error: condition not met for jobs/pi

wait --for=create job/nope --timeout=5s
----
error: timed out waiting for the condition

# Every --for must be met, and each prints a line.

wait --for=condition=complete --for=create job/pi --timeout=1h
----
job.batch/pi condition met
job.batch/pi condition met

show job/pi status.succeeded
----
status.succeeded: 1

wait --for=jsonpath={.status.conditions[*].type}=Complete job/pi
----
error: given jsonpath expression matches more than one value

wait --for=jsonpath={.status}=x job/pi
----
error: jsonpath leads to a nested object or list which is not supported

wait --for=jsonpath={.status.succeeded}=1=2 job/pi
----
error: jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'

wait --for=delete job/pi --timeout=soon
----
error: invalid argument "soon" for "--timeout" flag: time: invalid duration "soon"
See 'kubectl wait --help' for usage.

# kubectl keeps waiting for an object that has been deleted.

do fail after 1s
job gone ttl=0 limit=0
wait --for=condition=complete job/gone --timeout=1m
----
error: timed out waiting for the condition on jobs/gone

# A condition counts even if the object is deleted at the same instant.

job brief ttl=0 limit=0
wait --for=condition=failed job/brief
----
job.batch/brief condition met

# The first timeout also fails the objects after it.

job bad limit=0
wait --for=condition=complete job/bad job/pi
----
timed out waiting for the condition on jobs/bad
timed out waiting for the condition on jobs/pi

# With --wait or --timeout, delete returns when the object is gone.

do hang
job slow
run 5s
delete job slow --cascade=foreground --wait=true
----
job.batch "slow" deleted from default namespace

job slow
----
job.batch/slow created

run 1s
patch job slow -p '{"metadata":{"finalizers":["example.com/hold"]}}'
delete job slow --timeout=20s
----
job.batch "slow" deleted from default namespace
error: timed out waiting for the condition on jobs/slow

# A delete that is planned with at does not wait.

at 3m delete job slow --wait
run 1m
----
3m0s: delete job slow --wait
  job.batch "slow" deleted from default namespace
3m8s: now

# logs can wait for a pod, and follows five streams at most.

cluster names=numbered
job idle suspended
logs job/idle --pod-running-timeout=3s
----
error: timed out waiting for the condition

delete job idle
do succeed after 2s saying "done"
job many parallelism=6
run
----
5s: now

logs -f -l job-name=many
----
error: you are attempting to follow 6 log streams, but maximum allowed concurrency is 5, use --max-log-requests to increase the limit

logs -f -l job-name=many --max-log-requests=6 | wc -l
----
6

logs job/many --all-pods | tail -2
----
[pod/many-00005/main] done
[pod/many-00006/main] done

logs job/many --all-pods --previous --ignore-errors | head -2
----
error: previous terminated container "main" in pod "many-00001" not found
error: previous terminated container "main" in pod "many-00002" not found
