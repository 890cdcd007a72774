# On spot nodes, a long pod is likely to be preempted before it finishes.

cluster names=numbered preempt=1h

do succeed after 6h

job train never limit=2
----

run
----

result
----
