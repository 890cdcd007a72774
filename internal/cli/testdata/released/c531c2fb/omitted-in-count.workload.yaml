apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: 20% fail x3, succeed after 40m
