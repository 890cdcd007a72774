# A Job with a deadline that it cannot meet. activeDeadlineSeconds limits the whole
# Job, however many pods it creates. When the time is up, the controller deletes
# the running pods and creates no more. The Job fails with the reason
# DeadlineExceeded, even if it has retries left.
apiVersion: batch/v1
kind: Job
metadata:
  name: pi-deadline
  labels:
    chapter: jobs
spec:
  activeDeadlineSeconds: 1
  template:
    metadata:
      labels:
        chapter: jobs
    spec:
      restartPolicy: OnFailure
      containers:
      - name: pi
        image: perl:5.40
        command: ["perl", "-Mbignum=bpi", "-wle", "print bpi(2000)"]
