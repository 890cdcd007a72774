# Without its claim a pod is not scheduled, so the pod's own deadline never starts.

cluster names=numbered

do succeed after 30m

missing pvc/cache
----

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: build
spec:
  template:
    spec:
      restartPolicy: Never
      activeDeadlineSeconds: 1800
      volumes: [{name: c, persistentVolumeClaim: {claimName: cache}}]
      containers:
      - name: main
        image: registry.example/app:1
        volumeMounts: [{name: c, mountPath: /c}]
----

run
----

run 1h
----

get pods
----

get events | grep FailedScheduling
----

result
----

create pvc/cache
----

run 1s
----

get pods
----
