# A work queue: completions is left out, so the Job does not count successes.
# The pods find out among themselves when the work is done.
#
# The first pod that succeeds says "the queue is empty". From then on no pod is
# started; those that still run finish what they have in hand, and when the last
# has ended the Job is complete.
apiVersion: batch/v1
kind: Job
metadata:
  name: consumers
  labels:
    app: message-queue
    component: consumer
    chapter: jobs
spec:
  parallelism: 5
  template:
    metadata:
      labels:
        app: message-queue
        component: consumer
        chapter: jobs
    spec:
      restartPolicy: OnFailure
      containers:
      - name: worker
        image: busybox:1.37
        args: ["consume", "--until-empty"]
