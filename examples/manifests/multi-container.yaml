# A pod with two containers ends when both have ended. Here "main" finishes soon,
# but "proxy" never stops, so the pod stays Running and the Job never finishes.
# kubectl get pods shows 1/2 under READY, and the container statuses show which
# container has ended.
#
# A helper such as this proxy belongs in initContainers, with restartPolicy
# Always. Such a sidecar starts first, and does not keep the pod from
# ending.
apiVersion: batch/v1
kind: Job
metadata:
  name: multi-container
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
      - name: main
        image: busybox:1.37
        command: ["sh", "-c", "echo done"]
      - name: proxy
        image: envoyproxy/envoy:v1.32
