apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: other
  run: succeed
