# 11. Why is my Job stuck?
#
# backoffLimit counts only pods that fail. A pod that cannot be created,
# scheduled or started never fails, so its Job waits forever. Follow the pod
# through these three stages to find the cause.
#
# This Job needs three objects, and none of them exists yet.

cluster names=numbered
do succeed after 1m

missing serviceaccount/migrator pvc/cache secret/db
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: migrator
      volumes: [{name: cache, persistentVolumeClaim: {claimName: cache}}]
      containers:
      - name: main
        image: registry.example/migrate:1
        envFrom: [{secretRef: {name: db}}]
        volumeMounts: [{name: cache, mountPath: /cache}]
----

run 5m
----

get jobs,pods
----

# The Job is Running, but it has no pod. The API server refuses to create one,
# and only the Job's events say why. A quota or a webhook looks the same.

describe job migrate | grep FailedCreate
----

create serviceaccount/migrator
----

run 5m
----

get pods
----

# Now there is a pod, but it is Pending: the scheduler finds no node for it.

describe pod migrate-00001 | grep FailedScheduling
----

create pvc/cache
----

run 5m
----

get pods
----

# The pod has a node, but the kubelet cannot start its container. The command
# result names the cause at any of the three stages.

result
----

create secret/db
----

until done
----

expect job/migrate status=Complete failed=0

# Nothing failed in all that time, so no backoffLimit would have ended the wait.
# To make a stuck Job fail, set activeDeadlineSeconds in the Job's spec.
