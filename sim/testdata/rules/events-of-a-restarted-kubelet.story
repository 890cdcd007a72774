# A kubelet counts repeated events in memory.
#
# After a restart, it counts from one again, so kubectl lists the same event
# twice. In the second list below, the Pulled, Created, Started and BackOff events
# each have a new row for the time since the restart.

cluster names=numbered

do fail after 1s

job flaky onfailure limit=100
----
job.batch/flaky created

run 3m
----
3m0s: now

kubectl events --for pod/flaky-00001
----
LAST SEEN             TYPE      REASON      OBJECT            MESSAGE
3m                    Normal    Scheduled   Pod/flaky-00001   Successfully assigned default/flaky-00001 to node-1
3m                    Normal    Pulling     Pod/flaky-00001   Pulling image "busybox:1.36"
3m                    Normal    Pulled      Pod/flaky-00001   Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
25s (x6 over 3m)      Normal    Created     Pod/flaky-00001   Container created
25s (x6 over 3m)      Normal    Started     Pod/flaky-00001   Container started
25s (x5 over 2m59s)   Normal    Pulled      Pod/flaky-00001   Container image "busybox:1.36" already present on machine and can be accessed by the pod
24s (x5 over 2m58s)   Warning   BackOff     Pod/flaky-00001   Back-off restarting failed container main in pod flaky-00001_default(69df53e6-3eac-4410-93ab-b99be89c95bc)

node restart-kubelet node-1

run 10m
----
13m0s: now

kubectl events --for pod/flaky-00001
----
LAST SEEN               TYPE      REASON      OBJECT            MESSAGE
13m                     Normal    Scheduled   Pod/flaky-00001   Successfully assigned default/flaky-00001 to node-1
13m                     Normal    Pulling     Pod/flaky-00001   Pulling image "busybox:1.36"
13m                     Normal    Pulled      Pod/flaky-00001   Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
10m (x6 over 13m)       Normal    Created     Pod/flaky-00001   Container created
10m (x6 over 13m)       Normal    Started     Pod/flaky-00001   Container started
10m (x5 over 12m)       Normal    Pulled      Pod/flaky-00001   Container image "busybox:1.36" already present on machine and can be accessed by the pod
10m (x5 over 12m)       Warning   BackOff     Pod/flaky-00001   Back-off restarting failed container main in pod flaky-00001_default(69df53e6-3eac-4410-93ab-b99be89c95bc)
4m45s (x6 over 10m)     Normal    Pulled      Pod/flaky-00001   Container image "busybox:1.36" already present on machine and can be accessed by the pod
4m45s (x6 over 10m)     Normal    Created     Pod/flaky-00001   Container created
4m45s (x6 over 10m)     Normal    Started     Pod/flaky-00001   Container started
4m44s (x6 over 9m59s)   Warning   BackOff     Pod/flaky-00001   Back-off restarting failed container main in pod flaky-00001_default(69df53e6-3eac-4410-93ab-b99be89c95bc)
