apply -f command.yaml
----
job.batch/command created

run
----
6s: now

result
----
Job command completed after 6s: 1 pod succeeded.
