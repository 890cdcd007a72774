# The queue holds a hundred items. Each consumer takes one item at a time, and exits
# with 0 when the queue is empty.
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
