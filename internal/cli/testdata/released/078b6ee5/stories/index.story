defaults v10
apply -f parts.yaml
----
job.batch/parts created

run
----
4s: now

logs -l job-name=parts
----
part 0
part 1
