defaults v8
apply -f ../../3042f0cf/stories/by-hand.yaml
----
job.batch/manual created

run
----
6s: now

get jobs
----
NAME     STATUS     COMPLETIONS   DURATION   AGE
manual   Complete   1/1           6s         6s

result job/manual
----
Job manual completed after 6s: 1 pod succeeded.
No workload describes container nightly, so jobsim assumed that it succeeds after 5s.
