# Every command of kubectl that is simulated works as it is typed, with the word kubectl or
# without. Only "run" needs it: alone it lets time pass.

cluster names=numbered
do succeed after 5s saying "attempt {attempt}"

kubectl run once --image=busybox --restart=Never
----
pod/once created

# A manifest stands below "apply", or in a file beside the story. To apply it again changes
# nothing.

apply -f job.yaml
----
job.batch/pi created

apply -f job.yaml
----
job.batch/pi unchanged

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: perl:5.34}]
----
job.batch/pi configured

# What somebody else has changed stays, as long as the manifest does not name it.

patch job pi -p '{"spec": {"activeDeadlineSeconds": 60}}'
----
job.batch/pi patched

apply -f job.yaml
----
job.batch/pi configured

show job/pi spec.parallelism spec.activeDeadlineSeconds spec.backoffLimit
----
spec.parallelism: 1
spec.activeDeadlineSeconds: 60
spec.backoffLimit: 4

kubectl create -f -
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: perl:5.34}]}}}
----
Error from server (AlreadyExists): error when creating "STDIN": jobs.batch "pi" already exists

# "wait" and "logs -f" let time pass, as they do elsewhere.

logs -f job/pi
----
attempt 1

wait --for=condition=complete job/pi --timeout=1m
----
job.batch/pi condition met

wait --for=condition=failed job/pi --timeout=10s
----
error: timed out waiting for the condition on jobs/pi

pods
----
once: created at 0s, Completed
pi-00001: created at 0s, Completed

patch job pi -p '{"spec": {"completions": 5}}'
----
The Job "pi" is invalid: spec.completions: Invalid value: 5: field is immutable

scale job pi --replicas=3
----
Error from server (NotFound): the server could not find the requested resource; to scale a Job, change its parallelism: kubectl patch job/pi -p '{"spec":{"parallelism":3}}'

delete -f job.yaml
----
job.batch "pi" deleted from default namespace

wait --for=delete job/pi
----

delete -f job.yaml
----
Error from server (NotFound): error when deleting "job.yaml": jobs.batch "pi" not found

# Other commands of kubectl are refused as such.

explain job
----
error: kubectl explain is not simulated; simulated are annotate, apply, create, delete, describe, events, get, label, logs, patch, replace, run, scale, version and wait

# Flags that all commands have may stand before the command.

kubectl -n elsewhere get pods
----
No resources found in elsewhere namespace.

version --client
----
Client Version: v1.37.4
Kustomize Version: v5.8.1

# The output may go through grep.

get events | grep -e Completed -e Killing
----
10s         Normal   Completed          job/pi         Job completed

get pods | grep nothing
----

get job nothing | grep pi
----
Error from server (NotFound): jobs.batch "nothing" not found

get pods | grep -v pi-
----
NAME       READY   STATUS      RESTARTS   AGE
once       0/1     Completed   0          16s
