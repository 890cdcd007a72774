# A work queue. completions is unset, so the Job needs no fixed number of successes.
# The pods themselves find out when the work is done.
#
# A pod that succeeds signals that the queue is empty. The Job then starts no more
# pods. The running pods finish their items, and the Job is complete when the last
# pod has ended.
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
