# 3. restartPolicy OnFailure: the same pod again.
#
# The same program as in lesson 2: it fails twice and then succeeds.

cluster names=numbered
do fail x2 after 1s, succeed after 1s

job report onfailure
----
job.batch/report created

# Two seconds are enough for two failures.

run 2s
----
2s: now

get pods
----
NAME           READY   STATUS             RESTARTS     AGE
report-00001   0/1     CrashLoopBackOff   1 (0s ago)   2s

# There is one pod. Its container was restarted at once, and failed again. Now the kubelet waits
# before it tries once more: that is all that CrashLoopBackOff means. It says for how long:

waiting
----
report-00001: container main: CrashLoopBackOff: back-off 10s restarting failed container=main pod=report-00001_default(1abb51c6-5076-4bb8-9310-9fb932e0ac0b)

run
----
13s: now

get pods
----
NAME           READY   STATUS      RESTARTS      AGE
report-00001   0/1     Completed   2 (11s ago)   13s

# One pod, two restarts, and the log of the latest run only. The Job has counted no failure at
# all, because no pod has failed.

show job/report status.succeeded status.failed
----
status.succeeded: 1
status.failed: none

expect job/report status=Complete pods=1 restarts=2
