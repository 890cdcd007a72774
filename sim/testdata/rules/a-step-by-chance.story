# A step in a Cluster document can have a probability.
#
# A step is an action that jobsim performs at a given time. If the step has a
# "chance", the random seed decides whether it happens. With seed 2, the pod is
# evicted at 30s, and the Job creates a second pod. "jobsim sweep" runs many seeds
# to measure what such evictions cost.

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

# With seed 1, the pod is not evicted.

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
