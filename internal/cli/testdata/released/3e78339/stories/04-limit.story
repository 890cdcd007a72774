# 4. backoffLimit: when a Job gives up.
#
# A typing error in a command never succeeds, however often it is tried. Without a limit of
# your own the limit is 6; here it is 2.

cluster names=numbered
do commandNotFound perl1

job never-works never limit=2
----
job.batch/never-works created

run
----
31s: now

get jobs,pods
----
----
NAME                    STATUS   COMPLETIONS   DURATION   AGE
job.batch/never-works   Failed   0/1           31s        31s

NAME                    READY   STATUS       RESTARTS   AGE
pod/never-works-00001   0/1     StartError   0          31s
pod/never-works-00002   0/1     StartError   0          21s
pod/never-works-00003   0/1     StartError   0          1s
----
----

# A limit of 2 made 3 pods: the first try is not a retry. The Job has failed, and says why.

describe job never-works | grep -e Statuses -e BackoffLimitExceeded
----
Pods Statuses:    0 Active (0 Ready) / 0 Succeeded / 3 Failed
  Warning  BackoffLimitExceeded  0s    job-controller  Job has reached the specified backoff limit

expect job/never-works status=Failed reason=BackoffLimitExceeded pods=3

# With OnFailure there are no failed pods to count, so the restarts are counted. And at the
# limit the pod is deleted, its log with it:

job loops onfailure limit=2
----
job.batch/loops created

until done
----
43s: now

get pods -l job-name=loops
----
No resources found in default namespace.

# So if you want to read the log of what went wrong, use Never.
