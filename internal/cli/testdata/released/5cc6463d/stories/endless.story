defaults v2

do exit 1 after 5s

apply -f endless.yaml
----
job.batch/a created


run 10m
----
10m0s: now


get jobs
----
NAME   STATUS    COMPLETIONS   DURATION   AGE
a      Running   0/1           10m        10m


result
----
Job a has not finished after 10m.
6 pods failed: container m exited with code 1. Rule 0 of the podFailurePolicy (Ignore) keeps this from counting as a failure.
The Job controller waited 10s, 20s, 40s, 1m20s and 2m40s before the replacement pods (back-off).
The Job controller is backing off, and creates the next pod in 1m.
