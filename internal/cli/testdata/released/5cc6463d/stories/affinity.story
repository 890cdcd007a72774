defaults v2

apply -f affinity.yaml
----
cronjob.batch/backup created


run 4h
----
4h0m0s: now


get pods
----
NAME                    READY   STATUS    RESTARTS   AGE
backup-29453940-mksvw   0/1     Pending   0          60m
