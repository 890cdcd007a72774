# The back-off before a failed pod is replaced is capped at ten minutes.
#
# The back-off starts at 10s, and doubles with each consecutive failure
# (DefaultJobPodFailureBackOff, MaxJobPodFailureBackOff). For a long time, the
# documentation gave the cap as six minutes. Each run here takes 1s, so the gaps
# between the pods' creation times are 11s, 21s, 41s, 81s, 161s, 321s, and then
# 601s each.

do fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: stubborn}
spec:
  backoffLimit: 9
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/stubborn created

run
----
40m40s: now

pods
----
stubborn-c24ph: created at 0s, Error
stubborn-5mmmh: created at 11s, Error
stubborn-77ntd: created at 32s, Error
stubborn-l2tdt: created at 1m13s, Error
stubborn-pj2gg: created at 2m34s, Error
stubborn-f9txf: created at 5m15s, Error
stubborn-b964s: created at 10m36s, Error
stubborn-tbxtm: created at 20m37s, Error
stubborn-9w2px: created at 30m38s, Error
stubborn-gf7qf: created at 40m39s, Error
