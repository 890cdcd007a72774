# Each subcommand of create has its own flags.

create job y --image=busybox --restart=OnFailure --schedule=abc
----
error: unknown flag: --restart
See 'kubectl create job --help' for usage.

create cj y --from=cronjob/x
----
error: unknown flag: --from
See 'kubectl create cronjob --help' for usage.

create job y -f job.yaml
----
error: unknown shorthand flag: 'f' in -f
See 'kubectl create job --help' for usage.

create -f job.yaml --image=busybox
----
error: unknown flag: --image
See 'kubectl create --help' for usage.

create -f job.yaml y
----
error: Unexpected args: [y]
See 'kubectl create -h' for help and examples

# delete -f deletes only the objects that match -l.

apply -f job.yaml
delete -f job.yaml -l app=other
----
No resources found

get jobs -o name
----
job.batch/pi

# In release 1.2, run --restart=OnFailure created a Job.

cluster release=1.2 names=numbered
do succeed
kubectl run -i oneshot --image=kuard --restart=OnFailure -- --keygen-enable
----
job.batch/oneshot created

run
get pods -a -l run=oneshot
----
NAME            READY     STATUS      RESTARTS   AGE
oneshot-00001   0/1       Completed   0          0s
