# Index 0 succeeds after two restarts. Index 1 then crashes until the Job fails.
apiVersion: batch/v1
kind: Job
metadata: {name: backup}
spec:
  completionMode: Indexed
  completions: 2
  backoffLimit: 3
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: "app:1"}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: main, run: {indexes: {0: "exit 1 after 5s x2, succeed after 10s", 1: exit 2 after 6m}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
eventTTL: 1h
nodes: [{name: east}, {name: west}]
