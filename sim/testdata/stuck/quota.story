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
resourcequota/team created
job.batch/crds created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/crds: 0 active, 0 succeeded, 0 failed

result
----
Job crds has not finished after 1m3s.
The API server refuses to create its pods: pods "crds-x0007" is forbidden: failed quota: team: must specify limits.memory for: main; requests.cpu for: main.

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
resourcequota/team created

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
cronjob.batch/report created

run 5h
----
5h0m0s: now

result
----
CronJob report created 2 Jobs.
The API server refused to create a Job: jobs.batch "report-29454000" is forbidden: exceeded quota: team, requested: count/jobs.batch=1, used: count/jobs.batch=2, limited: count/jobs.batch=2.
2 Jobs completed after 1m1s.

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
resourcequota/team created
job.batch/crds created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/crds: 0 active, 0 succeeded, 0 failed

result
----
Job crds has not finished after 1m3s.
The API server refuses to create its pods: pods "crds-x0007" is forbidden: exceeded quota: team, requested: pods=1, used: pods=0, limited: pods=0.
