defaults v9
apply -f parts.yaml
----
job.batch/parts created

run
----
4s: now

logs -l job-name=parts
----
part $JOB_COMPLETION_INDEX
part $JOB_COMPLETION_INDEX
