apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: proxy, image: proxy, restartPolicy: Always}]
      containers: [{name: main, image: app}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {onTerm: {after: 20s}}}
