# A pod that never starts: the result says what it waits for.

cluster names=numbered

do imageCannotBePulled

job image
----
job.batch/image created

run 10m
----
10m0s: now

result
----
Job image has not finished after 10m.
Pod image-00001 is waiting for image busybox:1.36, which could not be pulled (ImagePullBackOff: not found).

cluster names=numbered

do configMapMissing settings

job config
----
job.batch/config created

run 10m
----
10m0s: now

result
----
Job config has not finished after 10m.
Pod config-00001 is waiting to start container main (CreateContainerConfigError: configmap "settings" not found).

cluster names=numbered

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: a, cpu: 2}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: large}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1", resources: {requests: {cpu: 4}}}]
----
job.batch/large created

run 10m
----
10m0s: now

result
----
Job large has not finished after 10m.
Pod large-00001 is waiting for a node (0/1 nodes are available: 1 Insufficient cpu).

cluster names=numbered

do succeed after 5s

quota team pods=0
----

job refused
----
job.batch/refused created

run 1m
----
1m0s: now

result
----
Job refused has not finished after 1m.
The API server refuses to create its pods: pods "refused-x0006" is forbidden: exceeded quota: team, requested: pods=1, used: pods=0, limited: pods=0.

quota team pods=1
----

run
----
1m9s: now

result
----
Job refused completed after 1m9s: 1 pod succeeded.
The API server refused to create a pod 6 times: pods "refused-x0006" is forbidden: exceeded quota: team, requested: pods=1, used: pods=0, limited: pods=0.

cluster names=numbered

job held suspended
----
job.batch/held created

run 1m
----
1m0s: now

result
----
Job held has not finished after 1m.
It is suspended, and creates no pods until suspend is set to false.
