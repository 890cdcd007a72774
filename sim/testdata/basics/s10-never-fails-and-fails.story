# With restartPolicy Never, each failure leaves a failed pod.
#
# "Never" means that the kubelet does not restart the pod's containers. The Job
# still retries, with new pods. Here the command has a typo, perl1 for perl, so
# every pod fails. backoffLimit is 6 by default, and the Job fails when it has
# more failures than that (syncJob in the Job controller). The command is
# therefore tried seven times.

do commandNotFound perl1

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: pi
        image: perl:5.34
        command: ["perl1", "-Mbignum=bpi", "-wle", "print bpi(2000)"]
----
job.batch/pi created

# After two minutes, four pods have failed.

run 2m
----
2m0s: now

kubectl get jobs,pods
----
----
NAME           STATUS    COMPLETIONS   DURATION   AGE
job.batch/pi   Running   0/1           2m         2m

NAME           READY   STATUS       RESTARTS   AGE
pod/pi-282mk   0/1     StartError   0          50s
pod/pi-89v8s   0/1     StartError   0          110s
pod/pi-cwk8l   0/1     StartError   0          2m
pod/pi-nb985   0/1     StartError   0          90s
----
----

pods
----
pi-cwk8l: created at 0s, StartError
pi-89v8s: created at 10s, StartError
pi-nb985: created at 30s, StartError
pi-282mk: created at 1m10s, StartError

# The cause appears in the pod's events. The Job does not report it.

kubectl get events | grep pod/pi-cwk8l
----
2m          Normal    Scheduled          pod/pi-cwk8l   Successfully assigned default/pi-cwk8l to node-1
2m          Normal    Pulling            pod/pi-cwk8l   Pulling image "perl:5.34"
2m          Normal    Pulled             pod/pi-cwk8l   Successfully pulled image "perl:5.34" in 0s (0s including waiting). Image size: 0 bytes.
2m          Normal    Created            pod/pi-cwk8l   Container created
2m          Warning   Failed             pod/pi-cwk8l   Error: failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: exec: "perl1": executable file not found in $PATH: unknown

# The Job gives up at the seventh failure. All seven pods remain.

run
----
10m31s: now

kubectl get jobs,pods
----
----
NAME           STATUS   COMPLETIONS   DURATION   AGE
job.batch/pi   Failed   0/1           10m        10m

NAME           READY   STATUS       RESTARTS   AGE
pod/pi-282mk   0/1     StartError   0          9m21s
pod/pi-89v8s   0/1     StartError   0          10m
pod/pi-8txrq   0/1     StartError   0          8m1s
pod/pi-cwk8l   0/1     StartError   0          10m
pod/pi-f7nnf   0/1     StartError   0          5m21s
pod/pi-nb985   0/1     StartError   0          10m
pod/pi-nnfbm   0/1     StartError   0          1s
----
----

kubectl describe job pi | grep -e Statuses -e BackoffLimitExceeded
----
Pods Statuses:    0 Active (0 Ready) / 0 Succeeded / 7 Failed
  Warning  BackoffLimitExceeded  0s     job-controller  Job has reached the specified backoff limit
