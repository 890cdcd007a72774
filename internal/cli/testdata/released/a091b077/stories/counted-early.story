defaults v11
cluster names=numbered
apply
apiVersion: batch/v1
kind: Job
metadata: {name: pack}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 600
      containers: [{name: main, image: busybox, command: [sh, -c, "sleep 90; echo packed"]}]
----
job.batch/pack created

run 30s
----
30s: now

delete pod pack-00001
----
pod "pack-00001" deleted from default namespace

run
----
1m31s: now

result
----
Job pack failed after 1m31s: BackoffLimitExceeded.
Pod pack-00001 failed: the pod was deleted before it finished.
With 1 failed pod, the Job exceeded its backoffLimit of 0.
The Job waited for pod pack-00001 to stop: container main exited with code 0 during the grace period of 10m, after 1m.
