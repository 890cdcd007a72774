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
job.batch/migrate created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/migrate: 0 active, 0 succeeded, 0 failed

get events | grep FailedCreate
----
0s          Warning   FailedCreate   job/migrate   Error creating: pods "migrate-00001" is forbidden: admission webhook "policy.example.com" denied the request

result
----
Job migrate has not finished after 1m3s.
The API server refuses to create its pods: pods "migrate-00001" is forbidden: admission webhook "policy.example.com" denied the request.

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
job.batch/migrate created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/migrate: 0 active, 0 succeeded, 0 failed

result
----
Job migrate has not finished after 1m3s.
The API server refuses to create its pods: connect: connection refused.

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
job.batch/hook created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/hook: 0 active, 0 succeeded, 0 failed

result
----
Job hook has not finished after 1m3s.
The API server refuses to create its pods: pods "hook-x0007" is forbidden: no PriorityClass with name nope was found.
