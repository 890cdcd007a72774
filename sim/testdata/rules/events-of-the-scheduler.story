# The scheduler does not combine similar events.
#
# Most components use client-go's older event recorder. It counts identical
# events, and from the tenth distinct message on, it merges similar events into
# one that says "(combined from similar events)". The scheduler uses the newer
# recorder, which does not merge them in this way (tools/events in client-go).
#
# Here a pod is too large for all twelve nodes, which are uncordoned one by one.
# The FailedScheduling message changes each time, and all 13 messages remain
# separate events.

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes:
- {name: n1, cpu: 1, unschedulable: true}
- {name: n2, cpu: 1, unschedulable: true}
- {name: n3, cpu: 1, unschedulable: true}
- {name: n4, cpu: 1, unschedulable: true}
- {name: n5, cpu: 1, unschedulable: true}
- {name: n6, cpu: 1, unschedulable: true}
- {name: n7, cpu: 1, unschedulable: true}
- {name: n8, cpu: 1, unschedulable: true}
- {name: n9, cpu: 1, unschedulable: true}
- {name: n10, cpu: 1, unschedulable: true}
- {name: n11, cpu: 1, unschedulable: true}
- {name: n12, cpu: 1, unschedulable: true}
steps:
- {at: 10s, uncordonNode: n1}
- {at: 20s, uncordonNode: n2}
- {at: 30s, uncordonNode: n3}
- {at: 40s, uncordonNode: n4}
- {at: 50s, uncordonNode: n5}
- {at: 60s, uncordonNode: n6}
- {at: 70s, uncordonNode: n7}
- {at: 80s, uncordonNode: n8}
- {at: 90s, uncordonNode: n9}
- {at: 100s, uncordonNode: n10}
- {at: 110s, uncordonNode: n11}
- {at: 120s, uncordonNode: n12}
---
apiVersion: batch/v1
kind: Job
metadata: {name: large}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: 4}}}]
----
job.batch/large created

run 3m
----
3m0s: now

kubectl events
----
LAST SEEN   TYPE      REASON             OBJECT            MESSAGE
3m          Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 12 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
3m          Normal    SuccessfulCreate   Job/large         Created pod: large-00001
2m50s       Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 1 Insufficient cpu, 11 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
2m40s       Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 10 node(s) were unschedulable, 2 Insufficient cpu. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
2m30s       Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 3 Insufficient cpu, 9 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
2m20s       Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 4 Insufficient cpu, 8 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
2m10s       Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 5 Insufficient cpu, 7 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
2m          Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 6 Insufficient cpu, 6 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
110s        Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 5 node(s) were unschedulable, 7 Insufficient cpu. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
100s        Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 4 node(s) were unschedulable, 8 Insufficient cpu. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
90s         Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 3 node(s) were unschedulable, 9 Insufficient cpu. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
80s         Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 10 Insufficient cpu, 2 node(s) were unschedulable. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
70s         Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 1 node(s) were unschedulable, 11 Insufficient cpu. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
60s         Warning   FailedScheduling   Pod/large-00001   0/12 nodes are available: 12 Insufficient cpu. preemption: 0/12 nodes are available: 12 Preemption is not helpful for scheduling.
