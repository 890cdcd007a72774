# Events expire after an hour.
#
# By default, a real API server deletes an event one hour after its last
# occurrence (--event-ttl). If a Job fails at night, its events are therefore gone
# by the morning. jobsim normally keeps events, so that you can inspect a finished
# simulation. With eventTTL: 1h, it deletes them as a real cluster does.

do fail after 10s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
eventTTL: 1h
---
apiVersion: batch/v1
kind: Job
metadata: {name: nightly}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/nightly created

run 59m
----
59m0s: now

kubectl get events --field-selector type=Warning
----
LAST SEEN   TYPE      REASON                 OBJECT        MESSAGE
58m         Warning   BackoffLimitExceeded   job/nightly   Job has reached the specified backoff limit

run 2m
----
1h1m0s: now

kubectl get events
----
No resources found in default namespace.

kubectl get jobs
----
NAME      STATUS   COMPLETIONS   DURATION   AGE
nightly   Failed   0/1           61m        61m
