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

run 1m
----

get pods
----

result
----

run
----

result
----
