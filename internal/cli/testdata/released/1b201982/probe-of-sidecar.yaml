apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: proxy, image: proxy, restartPolicy: Always, startupProbe: {tcpSocket: {port: 80}, failureThreshold: 9}}]
      containers: [{name: main, image: app}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: hang, onProbe: {answersAfter: 40s}}}
