apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: backup
  run:
    chance: 0.02
    then: hang
    else: succeed after 40m
