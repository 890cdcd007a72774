# A hundred items wait in the queue. Each consumer takes one after another until
# none is left; then it exits with 0.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: consumers
rules:
- job: consumers
  run:
    workQueue:
      items: 100
      item: succeed after 1s..3s
