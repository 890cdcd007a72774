# The back-off of refused creations begins anew.
#
# A sync that could not create its pods is tried again after 1 s, 2 s, 4 s … 60 s
# (P9 shows all of it). A sync that succeeds clears that: the next refusal is
# tried again after 1 s (processNextWorkItem: queue.Forget). Pods are created in
# batches of 1, 2, 4 …, and after the first refusal the rest is not tried, so that
# a Job of a thousand pods does not ask a thousand times (slow start).

do hang

# Room for two of five. The first batch is one pod; of the second, of two, one is
# refused, and the other two pods are not tried.

quota team pods=2

apply
apiVersion: batch/v1
kind: Job
metadata: {name: crowd}
spec:
  completions: 5
  parallelism: 5
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/crowd created

run 0s
----
0s: now

kubectl events --for job/crowd
----
LAST SEEN   TYPE      REASON             OBJECT      MESSAGE
0s          Normal    SuccessfulCreate   Job/crowd   Created pod: crowd-sng75
0s          Normal    SuccessfulCreate   Job/crowd   Created pod: crowd-pvq6b
0s          Warning   FailedCreate       Job/crowd   Error creating: pods "crowd-8hdc2" is forbidden: exceeded quota: team, requested: pods=1, used: pods=2, limited: pods=2

show job/crowd status.active
----
status.active: 2

# The first two pods change the Job's status, and so it is looked at again at 1 and
# 2 s in any case: the tries are at 0, 1, 2 and 6 s. At 10 s there is room for all,
# and the try at 14 s creates the missing three.

run 10s events
----
1s: FailedCreate job/crowd: Error creating: pods "crowd-wmshx" is forbidden: exceeded quota: team, requested: pods=1, used: pods=2, limited: pods=2
2s: FailedCreate job/crowd: Error creating: pods "crowd-bssst" is forbidden: exceeded quota: team, requested: pods=1, used: pods=2, limited: pods=2
6s: FailedCreate job/crowd: Error creating: pods "crowd-dqksg" is forbidden: exceeded quota: team, requested: pods=1, used: pods=2, limited: pods=2
10s: now

quota team pods=5

run 10s
----
20s: now

why job/crowd
----
0s: spec.parallelism: 0 pods are active, 5 are desired: creating 5
0s: API server: 1 of 5 creations failed and 2 were not tried: the controller will retry, and does not count this as a pod failure
1s: spec.parallelism: 2 pods are active, 5 are desired: creating 3
1s: API server: 1 of 3 creations failed and 2 were not tried: the controller will retry, and does not count this as a pod failure
14s: spec.parallelism: 2 pods are active, 5 are desired: creating 3

# At 20 s one of the pods is deleted, and the quota is lowered to what is left. When
# the delay of 10 s is over, its replacement is refused, and tried again from 1 s
# on: at 30, 31, 33, 37, 45 s …

quota team pods=4

kubectl delete pod crowd-sng75
----
pod "crowd-sng75" deleted from default namespace

run 30s events
----
20s: Killing pod/crowd-sng75: Stopping container main
30s: FailedCreate job/crowd: Error creating: pods "crowd-2v9gq" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4
31s: FailedCreate job/crowd: Error creating: pods "crowd-zzjvh" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4
33s: FailedCreate job/crowd: Error creating: pods "crowd-h82t4" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4
37s: FailedCreate job/crowd: Error creating: pods "crowd-fkn48" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4
45s: FailedCreate job/crowd: Error creating: pods "crowd-kb72g" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4
50s: now

why job/crowd from=20s
----
21s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
21s: tracking finalizers: pod crowd-sng75 counts as failed: the totals are 0 succeeded and 1 failed
30s: spec.parallelism: 4 pods are active, 5 are desired: creating 1
30s: API server: 1 of 1 creation failed: the controller will retry, and does not count this as a pod failure
