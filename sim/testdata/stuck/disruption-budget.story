# The budget refuses the eviction, so the drain does not disturb the Job.

cluster names=numbered

do succeed after 30m

apply
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: keep}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: long}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: long
spec:
  backoffLimit: 0
  template:
    metadata: {labels: {app: long}}
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: a}, {name: b}]
steps: [{at: 5m, drainNode: a}]
----
poddisruptionbudget.policy/keep created
job.batch/long created

run
----
30m1s: now

result
----
Job long completed after 30m1s: 1 pod succeeded.
The API server refused to evict pod long-00001 from node a (Cannot evict pod as it would violate the pod's disruption budget).

expect status=Complete pods<=1
----

# A refused evict step does not stop the run.

cluster names=numbered

do succeed after 30m

apply
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: keep}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: long}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: long
spec:
  backoffLimit: 0
  template:
    metadata: {labels: {app: long}}
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: a}, {name: b}]
steps: [{at: 5m, evict: job/long}]
----
poddisruptionbudget.policy/keep created
job.batch/long created

run
----
30m1s: now

result
----
Job long completed after 30m1s: 1 pod succeeded.
The API server refused to evict pod long-00001 from node a (Cannot evict pod as it would violate the pod's disruption budget).

expect status=Complete pods<=1
----
