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
job.batch/build created

run
----
stopped at 1s: nothing is left to happen (seed 0); still going on:
  job default/build: 1 active, 0 succeeded, 0 failed
  pod default/build-00001: Pending, 0/1 nodes are available: persistentvolumeclaim "cache" not found. not found

run 1h
----
1h0m1s: now

get pods
----
NAME          READY   STATUS    RESTARTS   AGE
build-00001   0/1     Pending   0          60m

get events | grep FailedScheduling
----
60m         Warning   FailedScheduling   pod/build-00001   0/1 nodes are available: persistentvolumeclaim "cache" not found. not found

result
----
Job build has not finished after 1h0m1s.
Pod build-00001 is waiting for a node (0/1 nodes are available: persistentvolumeclaim "cache" not found).

create pvc/cache
----
persistentvolumeclaim/cache created

run 1s
----
1h0m2s: now

get pods
----
NAME          READY   STATUS    RESTARTS   AGE
build-00001   1/1     Running   0          60m
