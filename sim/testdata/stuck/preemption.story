# On spot nodes, a long pod is likely to be preempted before it finishes.

cluster names=numbered preempt=1h

do succeed after 6h

job train never limit=2
----
job.batch/train created

run
----
5h12m15.056805135s: now

result
----
Job train failed after 5h12m15s: BackoffLimitExceeded.
3 pods failed: they were preempted, as on a spot node.
The Job controller waited 9s and 19.8s before the replacement pods (back-off).
With 3 failed pods, the Job exceeded its backoffLimit of 2.
