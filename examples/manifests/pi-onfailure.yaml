# The mistake of pi-never.yaml, with restartPolicy OnFailure. The kubelet restarts
# the container in the same pod: first at once, and then after 10s, 20s, 40s, and so
# on, up to five minutes (CrashLoopBackOff). There is only one pod, and it does not
# fail, so status.failed does not grow.
#
# backoffLimit counts the restarts. When the limit is reached, the Job fails. The
# controller then deletes the pod, and the container's logs are lost.
apiVersion: batch/v1
kind: Job
metadata:
  name: pi-onfailure
  labels:
    chapter: jobs
spec:
  backoffLimit: 6
  template:
    metadata:
      labels:
        chapter: jobs
    spec:
      restartPolicy: OnFailure
      containers:
      - name: pi
        image: perl:5.40
        command: ["perl1", "-Mbignum=bpi", "-wle", "print bpi(2000)"]
