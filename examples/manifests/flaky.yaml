# A task that fails more often than it succeeds. The Job allows ten failures. Each
# failure adds a pod and doubles the wait, so backoffLimit decides both how often
# the Job retries and how long it can take.
apiVersion: batch/v1
kind: Job
metadata:
  name: flaky
  labels:
    chapter: jobs
spec:
  backoffLimit: 10
  template:
    metadata:
      labels:
        chapter: jobs
    spec:
      # Never keeps the failed pods and their logs:
      # kubectl get pods -l chapter=jobs
      restartPolicy: Never
      containers:
      - name: main
        image: python:3.13
        command:
        - python3
        - -c
        - |
          import logging, random, sys
          if random.random() > 0.4:
              logging.error("Task failed")
              sys.exit(1)
          print("Task succeeded")
