apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: fail, succeed after 5m, 30% fail
