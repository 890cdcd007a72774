# "generateName" leaves the end of a name to the API server. "create" prints the name that came
# of it; "apply" needs one that it can find again.

do succeed after 1s

create -f -
apiVersion: batch/v1
kind: Job
metadata: {generateName: pi-}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: perl:5.34}]}}}
----
job.batch/pi-qfn9g created

apply
apiVersion: batch/v1
kind: Job
metadata: {generateName: pi-}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: perl:5.34}]}}}
----
error: from pi-: cannot use generate name with apply

get jobs -o name
----
job.batch/pi-qfn9g
