# jobsim does not run images, so this file describes the program in flaky.yaml. It
# succeeds four times out of ten. Another --seed gives another run.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: flaky
rules:
- job: flaky
  run: 40% succeed after 2s saying "Task succeeded" else fail after 2s saying "ERROR:root:Task failed"
