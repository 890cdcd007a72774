apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: poll
  run:
    do: succeed
    after: exponential 25s
