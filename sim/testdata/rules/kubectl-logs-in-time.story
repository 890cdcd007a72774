# kubectl logs can show and filter by the time of each line.
#
# --timestamps prints the time at which each line was written. --since and
# --since-time leave out older lines, and cannot be combined. Here three pods run
# in sequence, and write their lines at 10s, 21s and 32s.

cluster names=numbered

do succeed after 10s saying "three\nlines\neach"

job steps completions=3
----
job.batch/steps created

run 25s
----
25s: now

logs -l job-name=steps --timestamps --prefix
----
[pod/steps-00001/main] 2026-01-01T00:00:10.000000000Z three
[pod/steps-00001/main] 2026-01-01T00:00:10.000000000Z lines
[pod/steps-00001/main] 2026-01-01T00:00:10.000000000Z each
[pod/steps-00002/main] 2026-01-01T00:00:21.000000000Z three
[pod/steps-00002/main] 2026-01-01T00:00:21.000000000Z lines
[pod/steps-00002/main] 2026-01-01T00:00:21.000000000Z each

logs -l job-name=steps --since=5s
----
three
lines
each

logs -l job-name=steps --since-time=2026-01-01T00:00:15Z --tail=1 --prefix
----
[pod/steps-00002/main] each

logs pod/steps-00003 -f --timestamps --since=1s
----
2026-01-01T00:00:32.000000000Z three
2026-01-01T00:00:32.000000000Z lines
2026-01-01T00:00:32.000000000Z each

logs job/steps --since=1s --since-time=2026-01-01T00:00:30Z
----
error: at most one of `sinceTime` or `sinceSeconds` may be specified

logs job/steps --since=soon
----
error: invalid argument "soon" for "--since" flag: time: invalid duration "soon"
See 'kubectl logs --help' for usage.
