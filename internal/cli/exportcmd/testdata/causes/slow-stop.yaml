# One crash uses up the limit. The pod then takes 25 seconds to stop.
apiVersion: batch/v1
kind: Job
metadata: {name: backup}
spec:
  backoffLimit: 0
  parallelism: 1
  completions: 1
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: "app:1", lifecycle: {preStop: {sleep: {seconds: 25}}}}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: main, run: fail after 10s}
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
eventTTL: 1h
nodes: [{name: east}, {name: west}]
