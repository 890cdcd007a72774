apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: fail x3, succeed
