# In Kubernetes 1.2, a broken Job could leave 41 failed pods in a minute.
#
# That release, from 2016, had neither backoffLimit nor a back-off between pods.
# Both arrived in 1.8 (kubernetes/kubernetes#51153). The controller replaced a
# failed pod immediately, so a mistyped command filled the cluster with failed
# pods as fast as the nodes could start them. Some people still avoid
# restartPolicy Never for this reason.
#
# This cluster imitates 1.2, and its node takes 1.45s to start a container.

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

# In 1.2, kubectl describe counted a pod as "Running" even while it was starting.
# Today it says "Active". To run a Job like this one from a file, see
# examples/manifests/pi-2016.yaml.

kubectl describe job pi | grep Statuses
----
Pods Statuses:    1 Running / 0 Succeeded / 41 Failed

# kubectl 1.2 hid finished pods, so this list gives no sign of the 41 failures.

kubectl get pods
----
NAME       READY     STATUS              RESTARTS   AGE
pi-wnps5   0/1       ContainerCreating   0          1s

# The events account for only some of the pods. Each new pod causes an event, and
# from the tenth on, these similar events are combined into one that names the
# latest recorded pod (EventAggregator in client-go). In 2016, the combined
# message read "events with common reason combined".
#
# After a burst of 25 events about one object, a component drops further events
# (EventSourceObjectSpamFilter). jobsim applies this filter here, although 1.2 did
# not have it. The list therefore covers only 25 of the 42 pods: nine have their
# own rows, and 16 share the last row.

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

# In today's Kubernetes, the same Job has three failed pods after a minute. It
# fails after about ten and a half minutes, with seven pods in total.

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
