apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: 30% hang else succeed after 1m
