# A pod ends only when all its regular containers have exited. An init container
# with restartPolicy: Always is a sidecar, which the kubelet stops after them.
# The kubelet starts the loader when the sidecar's startup probe succeeds, so
# the probe must be allowed to fail for over a minute.
#
# The kubelet connects to the pod's IP address, so tcpSocket cannot reach a proxy
# that listens only on 127.0.0.1. Such a proxy needs an exec probe, or a health
# port that listens on all addresses.
apiVersion: batch/v1
kind: Job
metadata:
  name: load
spec:
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - name: proxy
        image: example.com/proxy:1.0
        restartPolicy: Always
        startupProbe:
          tcpSocket: {port: 5432}
          periodSeconds: 2
          failureThreshold: 60
      containers:
      - name: load
        image: example.com/load:1.0
