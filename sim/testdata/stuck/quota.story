# A quota on requests or limits refuses pods that do not set them.

cluster names=numbered

do succeed after 30m

apply
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec:
  hard: {requests.cpu: "4", limits.memory: 8Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: crds
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
----

run
----

result
----

# Finished Jobs count against a quota on Jobs, so the CronJob stops. The quota was applied before
# the Cluster document, and is kept.

cluster names=numbered

do succeed after 1m

apply
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec:
  hard: {count/jobs.batch: "2"}
----

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "@hourly"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "app:1"}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: a}]
----

run 5h
----

result
----

# The quota allows no pod.

cluster names=numbered

do succeed after 30m

apply
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec:
  hard: {pods: "0"}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: crds
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
----

run
----

result
----
