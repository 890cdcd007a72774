# A successful sync resets the back-off for rejected pod creations.
#
# If a sync cannot create its pods, the controller retries with a back-off that
# doubles from 1s to 60s (see ../pitfalls/p09-quota.story). After a successful
# sync, the back-off starts at 1s again (queue.Forget in processNextWorkItem).
#
# Within a sync, the controller creates pods in batches of 1, 2, 4 and so on, and
# stops after a batch with an error. This "slow start" keeps a large Job from
# sending hundreds of requests that would all fail.

do hang

# The quota allows two of the Job's five pods. The first batch creates one pod. In
# the second batch, one pod is created and one is rejected. The controller does
# not try the last two pods.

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

# Changes to the first two pods and the Job's status trigger syncs at 1s and 2s,
# regardless of the back-off. After three failed syncs, the back-off is 4s, so the
# next retry is at 6s. The quota is raised at 10s, and the retry at 14s creates
# the other three pods.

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

# At 20s, the quota is lowered to four, and one pod is deleted. The Job tries to
# replace the pod 10s later, but the quota rejects it. The retry delay starts at
# 1s again, so the attempts are at 30s, 31s, 33s, 37s and 45s.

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
