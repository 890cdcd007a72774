# The image has perl, but not perl1.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: pi-2016
  run: commandNotFound perl1
