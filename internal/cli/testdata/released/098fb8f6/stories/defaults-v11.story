defaults v11
apply -f ../../d7b8e0b0/stories/gives-up.yaml
run
----
8m41s: now

why pod/sync-8dj8v
----
Pod sync-8dj8v was deleted.
1m0s: CrashLoopBackOff: container app restarts 10s after run 2 ended
1m40s: CrashLoopBackOff: container app restarts 20s after run 3 ended
2m30s: CrashLoopBackOff: container app restarts 40s after run 4 ended
3m40s: CrashLoopBackOff: container app restarts 1m20s after run 5 ended
5m30s: CrashLoopBackOff: container app restarts 2m40s after run 6 ended
8m40s: pod termination: the pod was deleted and has stopped: 1 of 2 containers ended with an exit code other than 0
