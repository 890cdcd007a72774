apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: succeed after 10m}
