defaults v11
cluster names=numbered
apply
apiVersion: batch/v1
kind: Job
metadata: {name: reindex}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox, command: [sh, -c, "sleep 600; echo done"]}]
----
job.batch/reindex created

run 1m
----
1m0s: now

delete pod reindex-00001
----
pod "reindex-00001" deleted from default namespace

run
----
11m11s: now

result
----
Job reindex completed after 11m11s: 1 pod succeeded.
Pod reindex-00001 failed: the pod was deleted before it finished.
The Job controller waited 10s before the replacement pod (back-off).
Pod reindex-00001 and its replacement both ran from 1m10s to 1m30s; podReplacementPolicy: Failed prevents that.
