# An Indexed Job has a fixed list of work items. Each pod finds its item by its
# index, which is in the variable JOB_COMPLETION_INDEX.
#
# Three pods run at once, each with its own index, until the indexes 0 to 4 have
# all succeeded.
apiVersion: batch/v1
kind: Job
metadata:
  name: indexed-job
spec:
  completions: 5
  parallelism: 3
  completionMode: Indexed
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: worker
        image: busybox:1.37
        command: ["sh", "-c", "items='one two three four five'; echo $items | cut -d' ' -f$((JOB_COMPLETION_INDEX + 1))"]
