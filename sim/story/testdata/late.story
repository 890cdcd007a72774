# A pod waits for its node until the node joins the cluster, and for a key until its Secret has that key.
cluster names=numbered
do succeed after 1m
apply
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {kubernetes.io/hostname: gpu-1}
      containers: [{name: main, image: "app:1", env: [{name: B, valueFrom: {secretKeyRef: {name: db, key: bucket}}}]}]
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {region: north}}
----
job.batch/train created

run 5m
node add gpu-1
run 5m
kubectl get pods
----
NAME          READY   STATUS                       RESTARTS   AGE
train-00001   0/1     CreateContainerConfigError   0          10m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {kubernetes.io/hostname: gpu-1}
      containers: [{name: main, image: "app:1", env: [{name: B, valueFrom: {secretKeyRef: {name: db, key: bucket}}}]}]
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {bucket: models}}
----
job.batch/train unchanged

until done
expect status=Complete
