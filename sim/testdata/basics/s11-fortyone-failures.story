# Forty-one failed pods in a minute.
#
# In 2016, in release 1.2, there was no backoffLimit, and no delay either; both
# came with 1.8 (kubernetes/kubernetes#51153). The controller replaced a failed
# pod the moment it was notified, so that a command which does not exist filled a
# cluster with dead pods as fast as its nodes could start them. People who have
# seen that still write restartPolicy: OnFailure out of fear of Never.
#
# Here a node takes 1.45 s to start a container, in a cluster of that time.

cluster release=1.2 start=1450ms

do commandNotFound perl1

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl, command: ["perl1", "-Mbignum=bpi"]}]
----
job.batch/pi created

run 1m
----
1m0s: now

# Running is what describe called them then, also one that is still starting. Today it
# says Active. (examples/manifests/pi-2016.yaml is this Job, with its cluster in a file.)

kubectl describe job pi | grep Statuses
----
Pods Statuses:    1 Running / 0 Succeeded / 41 Failed

# kubectl of that time hid pods that had ended: one pod, and nothing to worry about.

kubectl get pods
----
NAME       READY     STATUS              RESTARTS   AGE
pi-wnps5   0/1       ContainerCreating   0          1s

# The events show it, up to a point. Each pod makes one, and all are alike but for
# a name: from the tenth on they go into a single event, which bears the latest
# name (client-go: EventAggregator; the note read "events with common reason
# combined" in 2016). And after 25 events in a short time about one object, the
# events of a component are dropped (EventSourceObjectSpamFilter, which 1.2 did
# not have): so it is 16 here, and the count of that event is not the count of the
# pods.

kubectl describe job pi | grep SuccessfulCreate
----
  Normal  SuccessfulCreate  60s                 job-controller  Created pod: pi-cwk8l
  Normal  SuccessfulCreate  59s                 job-controller  Created pod: pi-89v8s
  Normal  SuccessfulCreate  58s                 job-controller  Created pod: pi-nb985
  Normal  SuccessfulCreate  56s                 job-controller  Created pod: pi-282mk
  Normal  SuccessfulCreate  55s                 job-controller  Created pod: pi-8txrq
  Normal  SuccessfulCreate  53s                 job-controller  Created pod: pi-f7nnf
  Normal  SuccessfulCreate  52s                 job-controller  Created pod: pi-nnfbm
  Normal  SuccessfulCreate  50s                 job-controller  Created pod: pi-4f9gq
  Normal  SuccessfulCreate  49s                 job-controller  Created pod: pi-fvr2x
  Normal  SuccessfulCreate  26s (x16 over 47s)  job-controller  (combined from similar events): Created pod: pi-85c45

# The same manifest in 1.36: three failed pods after a minute, seven in all, and
# after ten minutes and a half an end.

cluster start=1450ms

do commandNotFound perl1

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl, command: ["perl1", "-Mbignum=bpi"]}]
----
job.batch/pi created

run 1m
----
1m0s: now

show job/pi status.active status.failed
----
status.active: none
status.failed: 3

run
----
10m38.45s: now

pods
----
pi-cwk8l: created at 0s, StartError
pi-89v8s: created at 11s, StartError
pi-nb985: created at 32s, StartError
pi-282mk: created at 1m13s, StartError
pi-8txrq: created at 2m34s, StartError
pi-f7nnf: created at 5m15s, StartError
pi-nnfbm: created at 10m36s, StartError

kubectl describe job pi | grep -e Statuses -e job-controller
----
Pods Statuses:    0 Active (0 Ready) / 0 Succeeded / 7 Failed
  Normal   SuccessfulCreate      10m    job-controller  Created pod: pi-cwk8l
  Normal   SuccessfulCreate      10m    job-controller  Created pod: pi-89v8s
  Normal   SuccessfulCreate      10m    job-controller  Created pod: pi-nb985
  Normal   SuccessfulCreate      9m25s  job-controller  Created pod: pi-282mk
  Normal   SuccessfulCreate      8m4s   job-controller  Created pod: pi-8txrq
  Normal   SuccessfulCreate      5m23s  job-controller  Created pod: pi-f7nnf
  Normal   SuccessfulCreate      2s     job-controller  Created pod: pi-nnfbm
  Warning  BackoffLimitExceeded  0s     job-controller  Job has reached the specified backoff limit
