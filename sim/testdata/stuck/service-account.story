# Without its ServiceAccount a Job has no pod. It continues at its next retry after the account
# is created.

cluster names=numbered

do succeed after 30m

missing serviceaccount/migrator
----

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {helm.sh/hook: "pre-install,pre-upgrade"}
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: migrator
      containers:
      - name: main
        image: registry.example/app:1
----
job.batch/migrate created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/migrate: 0 active, 0 succeeded, 0 failed

get jobs,pods
----
NAME                STATUS    COMPLETIONS   DURATION   AGE
job.batch/migrate   Running   0/1           63s        63s

get events | grep FailedCreate
----
0s          Warning   FailedCreate   job/migrate   Error creating: pods "migrate-" is forbidden: error looking up service account default/migrator: serviceaccount "migrator" not found

result
----
Job migrate has not finished after 1m3s.
The API server refuses to create its pods: pods "migrate-" is forbidden: error looking up service account default/migrator: serviceaccount "migrator" not found.

create sa/migrator
----
serviceaccount/migrator created

run
----
32m4s: now

result
----
Job migrate completed after 32m4s: 1 pod succeeded.
The API server refused to create a pod 7 times: pods "migrate-" is forbidden: error looking up service account default/migrator: serviceaccount "migrator" not found.

expect status=Complete pods<=1
----
