# The simplest Job: one pod that has to succeed once.
#
# completions and parallelism both default to 1. The selector is unset too, so the
# API server generates a label that no other Job has. The Job therefore never
# counts the pods of another Job.
apiVersion: batch/v1
kind: Job
metadata:
  name: oneshot
  labels:
    chapter: jobs
spec:
  template:
    metadata:
      labels:
        chapter: jobs
    spec:
      # A Job's pod must end, so a Pod's default, Always, is refused. Use
      # OnFailure to retry in the same pod, or Never to retry in a new pod.
      restartPolicy: OnFailure
      containers:
      - name: report
        image: busybox:1.37
        command: ["sh", "-c", "echo writing the nightly report"]
