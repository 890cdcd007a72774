apiVersion: v1
kind: ConfigMap
metadata:
  name: noexec
data:
  run: '#!/bin/sh

    sleep 10

    '
---
apiVersion: batch/v1
kind: Job
metadata:
  name: noexec
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox:1.35
        command:
        - /v/run
        volumeMounts:
        - name: v
          mountPath: /v
      volumes:
      - name: v
        configMap:
          name: noexec
