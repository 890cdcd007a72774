# What the containers do may stand in the manifest. It holds from "apply" on, and to apply it again
# puts it in the place of what it said before.

apply -f flaky.yaml
----
job.batch/flaky created

apply -f flaky.yaml
----
job.batch/flaky unchanged

unused
----
rule 1 (job flaky) (attempts 1-2: exit 1; attempts 3-: exit 0)

run
expect job/flaky succeeded=1 failed=2

unused

# To delete what a manifest names changes nothing about what containers do.

do succeed

delete -f flaky.yaml
----
job.batch "flaky" deleted from default namespace

job flaky
----
job.batch/flaky created

run
expect job/flaky succeeded=1 failed=0
