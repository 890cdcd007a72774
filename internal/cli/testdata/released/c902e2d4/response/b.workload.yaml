apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {onTerm: {exitCode: 3}}}
