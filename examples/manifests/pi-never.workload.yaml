# A manifest does not show what an image contains. This image lacks perl1.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: pi-never
rules:
- job: pi-never
  run: commandNotFound perl1
