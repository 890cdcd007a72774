# A missing Secret in env gives CreateContainerConfigError. An optional ConfigMap holds nothing up.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: load}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
        envFrom: [{configMapRef: {name: tuning, optional: true}}]
        env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
missing: [secret/db, configmap/tuning]
steps: [{at: 5m, create: secret/db}]
----
job.batch/load created

run 1m
----
1m0s: now

get pods
----
NAME         READY   STATUS                       RESTARTS   AGE
load-00001   0/1     CreateContainerConfigError   0          60s

result
----
Job load has not finished after 1m.
Pod load-00001 is waiting to start container main (CreateContainerConfigError: secret "db" not found).

run
----
35m1s: now

result
----
Job load completed after 35m1s: 1 pod succeeded.
Pod load-00001 waited 5m to start container main (CreateContainerConfigError: secret "db" not found).
