# A manifest does not show what an image contains. This image lacks perl1.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: pi-onfailure
rules:
- job: pi-onfailure
  run: commandNotFound perl1
