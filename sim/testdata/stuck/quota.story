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
