apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {indexes: {1: fail x1 after 30m, "*": succeed after 40m}}
