# Creations that are refused forever are recognized at once. First a policy refuses them.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: migrator
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
faults:
- {component: job-controller, verb: create, kind: Pod, failure: forbidden, message: 'admission webhook "policy.example.com" denied the request'}
----

run
----

get events | grep FailedCreate
----

result
----

# The API server cannot be reached.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: migrator
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
faults:
- {component: job-controller, verb: create, kind: Pod}
----

run
----

result
----

# The PriorityClass does not exist.

cluster names=numbered

do succeed after 30m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: hook
spec:
  template:
    spec:
      restartPolicy: Never
      priorityClassName: nope
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
priorityClasses: [{name: high, value: 10}]
----

run
----

result
----
