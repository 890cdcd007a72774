defaults v8
cluster names=numbered
do fail after 8m30s

job import onfailure limit=8
----
job.batch/import created

run 70m
----
1h10m0s: now

why pod/1
----
17m0s: CrashLoopBackOff: container main restarts 10s after run 2 ended
25m40s: CrashLoopBackOff: container main restarts 20s after run 3 ended
34m30s: CrashLoopBackOff: container main restarts 40s after run 4 ended
43m40s: CrashLoopBackOff: container main restarts 1m20s after run 5 ended
53m30s: CrashLoopBackOff: the back-off expires ten minutes after the last restart, so container main restarts 1m30s after run 6 ended
1h3m30s: CrashLoopBackOff: container main restarts 10s after run 7 ended

run
----
1h12m32s: now

result
----
Job import failed after 1h12m32s: BackoffLimitExceeded.
Container main exited with code 1 and was restarted 8 times, which is the backoffLimit.
The kubelet waited 0s, 10s, 20s, 40s, 1m20s, 1m30s, 10s and 20s before the restarts (CrashLoopBackOff).
The pod was deleted with its logs. With restartPolicy: Never the failed pods would stay.
