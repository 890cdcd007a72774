defaults v11
apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: east}, {name: west}]
steps: [{at: 1m, loseNode: east}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app, command: [sleep, "600"]}]}}}
----
job.batch/migrate created

run
----
stopped at 16m53s: nothing is left to happen (seed 0); still going on:
  job default/migrate: 0 active, 1 succeeded, 1 failed
  pod default/migrate-zgkv8: Running
