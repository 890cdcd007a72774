apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {sequence: ['fail, exit 3', succeed]}
