apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: fail, 30% oomKilled, 10% fail
