# This Job trains a model on spot nodes, and resumes from a checkpoint after an
# interruption. It rarely gets to the end.
#
# Task: the Job must survive any number of graceful node shutdowns and
# evictions. Exit code 2 means bad input, and must not be retried. Any other
# failure of the program, including an OOM kill, must get two retries.
apiVersion: batch/v1
kind: Job
metadata:
  name: train
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: train
        image: example.com/train:1.0
