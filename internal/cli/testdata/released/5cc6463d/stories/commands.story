defaults v2

apply -f set-e.yaml
----
job.batch/check created


run
----
6s: now


get pods
----
NAME          READY   STATUS      RESTARTS   AGE
check-72dq4   0/1     Completed   0          6s


result
----
Job check completed after 6s: 1 pod succeeded.
No workload describes container main, so jobsim assumed that it succeeds after 5s.
