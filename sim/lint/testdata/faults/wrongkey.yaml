apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  db-name: shop
---
apiVersion: batch/v1
kind: Job
metadata:
  name: wrongkey
spec:
  activeDeadlineSeconds: 360
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox:1.35
        command:
        - sh
        - -c
        - sleep 20
        env:
        - name: DB
          valueFrom:
            configMapKeyRef:
              name: settings
              key: dbname
