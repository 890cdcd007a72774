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

run
----

get jobs,pods
----

get events | grep FailedCreate
----

result
----

create sa/migrator
----

run
----

result
----

expect status=Complete pods<=1
----
