# The leader ends after a minute. The workers never end by themselves.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: simulation
rules:
- job: simulation
  run:
    indexes:
      0: succeed after 1m
      "*": hang
