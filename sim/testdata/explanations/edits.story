# Pods that the Job controller deletes are not failures.

cluster names=numbered

do succeed after 10m

job resized completions=3 parallelism=3
----
job.batch/resized created

run 1m
----
1m0s: now

patch job resized -p '{"spec":{"parallelism":1}}'
----
job.batch/resized patched

run 1m
----
2m0s: now

patch job resized -p '{"spec":{"suspend":true}}'
----
job.batch/resized patched

run 1h
----
1h2m0s: now

patch job resized -p '{"spec":{"suspend":false}}'
----
job.batch/resized patched

run
----
1h32m3s: now

result
----
Job resized completed after 1h32m3s: 3 pods succeeded.
It was suspended for 1h.
Suspending it deleted 1 active pod.
The Job controller deleted 2 pods that the Job no longer needed.

cluster names=numbered

do hang

job orphaned
----
job.batch/orphaned created

run 1m
----
1m0s: now

delete job orphaned --cascade=orphan
----
job.batch "orphaned" deleted from default namespace

run 1m
----
2m0s: now

result
----
Job orphaned was deleted unfinished after 1m.
When the Job was deleted, pod orphaned-00001 was orphaned and left running.

cluster names=numbered

do fail after 1s

job expired limit=0 ttl=10s
----
job.batch/expired created

run 1m
----
1m0s: now

result job/expired
----
Job expired failed after 1s: BackoffLimitExceeded.
Pod expired-00001 failed: container main exited with code 1.
With 1 failed pod, the Job exceeded its backoffLimit of 0.

# A deleted Job can be asked for by name.

cluster names=numbered

do hang

job gone

run 1m

delete job gone

result job/gone
----
Job gone was deleted unfinished after 1m.
When the Job was deleted, pod gone-00001 was still running container main.
