apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: 50% fail
