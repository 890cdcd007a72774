apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {sequence: [exit 3, fail x2]}
