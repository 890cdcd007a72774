apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {sequence: [fail x3, succeed]}
