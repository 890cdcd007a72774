defaults v10
apply -f index.yaml
----
job.batch/parts created

run
----
2s: now

logs -l job-name=parts
----
part 0
part 1
