apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report.daily}
spec:
  template:
    spec:
      restartPolicy: Never
      hostNetwork: true
      dnsPolicy: Default
      hostPID: true
      hostIPC: true
      volumes: [{name: scratch, emptyDir: {}}]
      containers:
      - {name: main, image: "busybox:1.36"}
