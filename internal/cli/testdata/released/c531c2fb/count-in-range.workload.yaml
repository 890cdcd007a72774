apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {attempts: [{attempts: 1-2, run: fail x1}, {attempts: 3-, run: succeed}]}
