# A step that happens in some runs.
#
# A step in a document of kind Cluster has a time, and may have a chance: whether it happens
# is then drawn from the seed. With this seed the pod is evicted, and the Job makes a second
# one. Over many seeds, jobsim sweep tells what such evictions cost.

cluster seed=2

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
steps:
- {at: 30s, chance: 50%, evict: job/report}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run
----
1m41s: now

pods
----
report-00002: created at 40s, Completed

# With another seed it does not happen.

cluster seed=1

do succeed after 1m

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
steps:
- {at: 30s, chance: 50%, evict: job/report}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/report created

run
----
1m1s: now

pods
----
report-00001: created at 0s, Completed
