# "logs -f" asks again each second while the image is pulled. "within" ends that too.

cluster names=numbered pull=1m

job pi
----
job.batch/pi created

run 1s
----
1s: now

within 2s logs -f job/pi
----
container "main" in pod "pi-00001" is waiting to start: ContainerCreating
container "main" in pod "pi-00001" is waiting to start: ContainerCreating
container "main" in pod "pi-00001" is waiting to start: ContainerCreating

# A "within" inside of another ends no later than that.

within 1s within 1h run
----
4s: now

# What "at" does stands where it happens, also in what "get -w", "wait" and "watch" print.

cluster names=numbered
do fail after 10s

job pi limit=0 never
----
job.batch/pi created

at 5s get jobs -o name

get pods -w
----
NAME       READY   STATUS    RESTARTS   AGE
pi-00001   0/1     Pending   0          0s
pi-00001   0/1     Pending   0          0s
pi-00001   1/1     Running   0          0s
5s: get jobs -o name
  job.batch/pi
pi-00001   0/1     Error     0          10s
pi-00001   0/1     Error     0          11s

job e limit=0 never
----
job.batch/e created

at 20s get job nothing

wait --for=condition=complete job/e --timeout=15s
----
20s: get job nothing
  Error from server (NotFound): jobs.batch "nothing" not found
error: timed out waiting for the condition on jobs/e

at 30s delete pod pi-00001

watch pods 5s
----
NAME       READY   STATUS   RESTARTS   AGE
pi-00001   0/1     Error    0          26s
e-00001    0/1     Error    0          15s
30s: delete pod pi-00001
  pod "pi-00001" deleted from default namespace
pi-00001   0/1     Error    0          30s
pi-00001   0/1     Error    0          30s
31s: now

# A pipe takes what the command itself prints.

at 35s get pods -o name

within 10s get pods -w | grep pi
----
35s: get pods -o name
  pod/e-00001

# A "wait" that is ended before its time says so.

within 5s wait --for=condition=complete job/e --timeout=1h
----
error: interrupted while waiting for the condition on jobs/e

# Events can be followed too: "events -w" in the form of "kubectl events", and "get events -w" in
# that of "get".

cluster names=numbered
do fail after 10s

job pi limit=1 never
----
job.batch/pi created

within 15s events -w
----
LAST SEEN   TYPE     REASON             OBJECT   MESSAGE
0s          Normal   SuccessfulCreate   Job/pi   Created pod: pi-00001
0s          Normal   Scheduled          Pod/pi-00001   Successfully assigned default/pi-00001 to node-1
0s          Normal   Pulling            Pod/pi-00001   Pulling image "busybox:1.36"
0s          Normal   Pulled             Pod/pi-00001   Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s          Normal   Created            Pod/pi-00001   Container created
0s          Normal   Started            Pod/pi-00001   Container started

get events -w | grep -e pi-00002 -e Limit
----
0s          Normal   SuccessfulCreate   job/pi         Created pod: pi-00002
0s          Normal   Scheduled          pod/pi-00002   Successfully assigned default/pi-00002 to node-1
0s          Normal   Pulled             pod/pi-00002   Container image "busybox:1.36" already present on machine and can be accessed by the pod
0s          Normal   Created            pod/pi-00002   Container created
0s          Normal   Started            pod/pi-00002   Container started
0s          Warning   BackoffLimitExceeded   job/pi         Job has reached the specified backoff limit
