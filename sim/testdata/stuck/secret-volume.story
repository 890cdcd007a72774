# A missing Secret in a volume keeps the pod in ContainerCreating. Only the events say why.

cluster names=numbered

do succeed after 30m

missing secret/cloud-key
----

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: topic
spec:
  template:
    spec:
      restartPolicy: Never
      volumes: [{name: key, secret: {secretName: cloud-key}}]
      containers:
      - name: main
        image: registry.example/app:1
        volumeMounts: [{name: key, mountPath: /key}]
----
job.batch/topic created

run
----
stopped at 2m7.5s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/topic: 1 active, 0 succeeded, 0 failed
  pod default/topic-00001: Pending, MountVolume.SetUp failed for volume "key" : secret "cloud-key" not found

get pods
----
NAME          READY   STATUS              RESTARTS   AGE
topic-00001   0/1     ContainerCreating   0          2m7s

get events | grep FailedMount
----
0s          Warning   FailedMount        pod/topic-00001   MountVolume.SetUp failed for volume "key" : secret "cloud-key" not found

result
----
Job topic has not finished after 2m8s.
Pod topic-00001 is waiting in ContainerCreating for a volume (FailedMount: MountVolume.SetUp failed for volume "key" : secret "cloud-key" not found).

at 5m create secret/cloud-key
----

run
----
5m0s: create secret/cloud-key
  secret/cloud-key created
36m12.5s: now

result
----
Job topic completed after 36m13s: 1 pod succeeded.
Pod topic-00001 waited 6m12s in ContainerCreating for a volume (FailedMount: MountVolume.SetUp failed for volume "key" : secret "cloud-key" not found).

# The deadline of the Job ends the wait.

cluster names=numbered

do succeed after 30m

missing secret/cloud-key
----

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: topic
spec:
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      volumes: [{name: key, secret: {secretName: cloud-key}}]
      containers:
      - name: main
        image: registry.example/app:1
        volumeMounts: [{name: key, mountPath: /key}]
----
job.batch/topic created

run
----
10m1s: now

result
----
Job topic failed after 10m1s: DeadlineExceeded.
The Job reached its activeDeadlineSeconds of 600. The whole time was spent waiting for a volume.
At the deadline pod topic-00001 was waiting in ContainerCreating for a volume (FailedMount: MountVolume.SetUp failed for volume "key" : secret "cloud-key" not found).
The Job controller deleted the unfinished pod with its logs.
