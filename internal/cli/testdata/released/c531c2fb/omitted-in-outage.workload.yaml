apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: 20% fail until 10m, succeed after 40m
