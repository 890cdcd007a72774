defaults v7
apply -f by-hand.yaml
----
job.batch/manual created

run
----
0s: now

get jobs
----
No resources found in default namespace.

result job/manual
----
Job manual was deleted unfinished after 0s.
When the Job was deleted, pod manual-v7c5n was waiting for a node.
