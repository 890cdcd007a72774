defaults v2

apply -f sidecar.yaml
----
job.batch/export created


run
----
47s: now


get pods
----
No resources found in default namespace.


result
----
Job export failed after 47s: BackoffLimitExceeded.
Sidecar proxy exited with code 0 and was restarted 3 times, which is the backoffLimit.
The kubelet waited 0s, 10s and 20s before the restarts (CrashLoopBackOff).
The pod was deleted with its logs. With restartPolicy: Never the failed pods would stay.
No workload describes container proxy, so jobsim assumed that it succeeds after 5s.
