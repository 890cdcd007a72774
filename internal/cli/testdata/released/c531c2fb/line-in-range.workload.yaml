apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {attempts: [{attempts: 1, run: exit 3}, {attempts: 2-, run: 'fail x2, succeed'}]}
