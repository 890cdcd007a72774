# Events are gone after an hour.
#
# A Job fails at night, and in the morning kubectl describe says nothing about it: the API
# server forgets an event an hour after its last occurrence (--event-ttl). With eventTTL: 1h
# it is so here. Unless it is asked for, events stay, since a run is looked at when it is over.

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
