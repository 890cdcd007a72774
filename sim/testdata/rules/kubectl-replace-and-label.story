# kubectl replace, label and annotate work on Jobs and their pods.
#
# A finished Job cannot be restarted. To run it again, use "kubectl replace
# --force", which deletes the Job and creates a new Job with the same name.

cluster names=numbered

do fail x1 after 3s, succeed after 3s

kubectl create -f -
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: pi, image: "perl:5"}]}}}
----
job.batch/pi created

run
----
17s: now

kubectl replace --force -f -
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: pi, image: "perl:5"}]}}}
----
job.batch "pi" deleted from default namespace
job.batch/pi replaced

# The old Job's pods are still listed, because the simulated cluster does not
# react until the next "run".

get pods,jobs
----
----
NAME           READY   STATUS      RESTARTS   AGE
pod/pi-00001   0/1     Error       0          17s
pod/pi-00002   0/1     Completed   0          4s

NAME           STATUS    COMPLETIONS   DURATION   AGE
job.batch/pi   Running   0/1                      0s
----
----

run 2s
----
19s: now

# If a pod loses its batch.kubernetes.io/controller-uid label, the Job releases
# the pod and creates a replacement. Here the replacement is called pi-00002,
# because jobsim can reuse the numbered name of a deleted pod.

get pods --show-labels
----
NAME       READY   STATUS    RESTARTS   AGE   LABELS
pi-00003   1/1     Running   0          2s    batch.kubernetes.io/controller-uid=3e41cc58-2a9a-4a0e-a604-322edcbbb180,batch.kubernetes.io/job-name=pi,controller-uid=3e41cc58-2a9a-4a0e-a604-322edcbbb180,job-name=pi

label pod -l job-name=pi batch.kubernetes.io/controller-uid- mine=yes
----
pod/pi-00003 modified

run 3s
----
22s: now

get pods -L mine
----
NAME       READY   STATUS    RESTARTS   AGE   MINE
pi-00002   1/1     Running   0          2s    
pi-00003   0/1     Error     0          5s    yes

# Changing an existing label or annotation requires --overwrite. The remaining
# commands show kubectl's messages for this and other cases.
label pods --all mine=no
----
pod/pi-00002 labeled
error: 'mine' already has a value (yes), and --overwrite is false

label pods --all mine=no --overwrite
----
pod/pi-00002 not labeled
pod/pi-00003 labeled

label pods --all mine-
----
pod/pi-00002 unlabeled
pod/pi-00003 unlabeled

label pods --all mine-
----
label "mine" not found.
pod/pi-00002 not labeled
label "mine" not found.
pod/pi-00003 not labeled

label job pi a=b! c
----
error: invalid label value: "a=b!": a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')

label job pi
----
error: at least one label update is required

annotate job pi why="seen by hand"
----
job.batch/pi annotated

annotate job pi why=none
----
error: --overwrite is false but found the following declared annotation(s): 'why' already has a value (seen by hand)

get job pi -o jsonpath='{.metadata.annotations}{"\n"}'
----
{"why":"seen by hand"}
