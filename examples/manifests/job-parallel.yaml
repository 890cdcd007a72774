# A fixed number of completions. Ten pods must succeed, and at most five run at the
# same time. Each pod processes ten items, which makes a hundred in all.
#
# Five pods start at once. Each pod that succeeds is replaced, until the running
# pods are enough for the remaining completions.
apiVersion: batch/v1
kind: Job
metadata:
  name: parallel
  labels:
    chapter: jobs
spec:
  completions: 10
  parallelism: 5
  template:
    metadata:
      labels:
        chapter: jobs
    spec:
      restartPolicy: OnFailure
      containers:
      - name: worker
        image: busybox:1.37
        command: ["sh", "-c", "for item in $(seq 10); do echo item $item; sleep 1; done"]
