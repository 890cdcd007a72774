# A Job that cannot succeed. The image has perl but not perl1, so the container
# cannot start.
#
# With restartPolicy Never, each failure leaves a failed pod. The controller
# creates a new pod after a delay that doubles: 10s, 20s, 40s, and so on.
# backoffLimit defaults to 6, so the seventh failure fails the Job. The failed
# pods remain, so that you can inspect them. pi-onfailure.yaml is the same Job
# with the other restart policy.
apiVersion: batch/v1
kind: Job
metadata:
  name: pi-never
  labels:
    chapter: jobs
spec:
  template:
    metadata:
      labels:
        chapter: jobs
    spec:
      restartPolicy: Never
      containers:
      - name: pi
        image: perl:5.40
        command: ["perl1", "-Mbignum=bpi", "-wle", "print bpi(2000)"]
