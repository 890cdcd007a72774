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

run
----

get pods
----

get events | grep FailedMount
----

result
----

at 5m create secret/cloud-key
----

run
----

result
----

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

run
----

result
----
