defaults v7
----

cluster names=numbered nodes=a:1
----

do hang
----

job a parallelism=2
----
job.batch/a created

run 1s
----
1s: now

evict pod/a-00002
----
pod a-00002 is on no node that could evict it

node out-of-service a
----
node a answers: only a node that is lost can be out of service

scale job a --replicas=2
----
Error from server (NotFound): the server could not find the requested resource; a Job has no scale: kubectl patch job/a -p '{"spec":{"parallelism":2}}'

apply -f https://example.invalid/a.yaml
----
https://example.invalid/a.yaml: jobsim reads no URLs: save it to a file, or give it to standard input, as in: curl -L URL | jobsim run -f -

apply -f .
----
.: no manifest in this directory: their names end in .json, .yaml, .yml

apply
apiVersion: batch/v1
kind: Job
metadata: {name: b, annotations: {jobsim.dev/run-time: soon}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}
----
STDIN:1: Job b: annotation jobsim.dev/run-time: Invalid value: "soon": must be a length of time above 0, such as 90s, 40m or 26h

apply
apiVersion: batch/v1
kind: Job
metadata: {name: b}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, resources: {limits: {cpu: "1e99999"}}}]}}}
----
STDIN:4: Job b: spec.template.spec.containers[0].resources.limits.cpu: the exponent 99999 is beyond what is simulated

apply
apiVersion: batch/v1
kind: Job
metadata: {name: b}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}
---
{apiVersion: jobsim.dev/v1alpha1, kind: Cluster}
----
a document of kind Cluster says what a cluster is like from its beginning: begin anew, with the command cluster, before this one

apply
apiVersion: batch/v1
kind: Job
metadata: {name: b}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}
---
{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: fail x2, succeed after 5s}, {run: fail twice}, {run: [fail]}]}
----
STDIN:6: Workload: rules[0].succeed after 5s: Forbidden: unknown field "succeed after 5s": allowed here are "namespace", "job", "pod", "container", "run"
STDIN:6: Workload: rules[1].run: Invalid value: "fail twice": "twice": must be a comma or the end here
STDIN:6: Workload: rules[2].run: Invalid value: ["fail"]: must be a mapping with the fields "do", "log", "reason", "message", "sequence", "attempts", "tries", "containers", "indexes", "chance", "then", "else", "workQueue", "after", "observedRuns", "onTerm", "onProbe", "checkpoint", "saving", "until"

at 2s wait --for=condition=complete job/a
----

run 2s
----
2s: wait --for=condition=complete job/a
  a run is under way: neither a function that it calls nor another goroutine may run the cluster
3s: now

cronjob c '* * * * *'
----
cronjob.batch/c created

run
----
the schedule of cronjob default/c has no end: say how far to go, as in run 1h

slots cronjob/c for=3m
----
Thu 2026-01-01 00:01:00 UTC: Run 100ms after it, Unfinished
Thu 2026-01-01 00:02:00 UTC: Run 100ms after it, Unfinished, beside 1 others
Thu 2026-01-01 00:03:00 UTC: Run 100ms after it, Unfinished, beside 2 others

why cronjob/c
----
3s: spec.schedule: the next slot is looked at when it has come
1m0.1s: spec.schedule: the slot of 2026-01-01T00:01:00Z has come: creating Job c-29453761
1m0.1s: spec.schedule: the next slot is looked at when it has come
2m0.1s: spec.schedule: the slot of 2026-01-01T00:02:00Z has come: creating Job c-29453762
2m0.1s: spec.schedule: the next slot is looked at when it has come
3m0.1s: spec.schedule: the slot of 2026-01-01T00:03:00Z has come: creating Job c-29453763
3m0.1s: spec.schedule: the next slot is looked at when it has come
