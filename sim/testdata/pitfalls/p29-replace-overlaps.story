# Replace: the pods of two Jobs run at the same time.
#
# With concurrencyPolicy Replace the controller deletes the active Job and creates
# the next one in the same sync. It does not wait: the old Job is gone at once, and
# its pod is deleted by garbage collection, which gives it its grace period of
# 30 s to end. Meanwhile the pod of the new Job runs. Whoever needs one at a time
# must use Forbid, or a lock.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules: [{run: {do: succeed, after: 90m, onTerm: {after: 20s}}}]
----

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: hourly}
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Replace
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/hourly created

run 119m59s
----
1h59m59s: now

kubectl get jobs,pods
----
----
NAME                        STATUS    COMPLETIONS   DURATION   AGE
job.batch/hourly-29453820   Running   0/1           59m        59m

NAME                        READY   STATUS    RESTARTS   AGE
pod/hourly-29453820-r5nrl   1/1     Running   0          59m
----
----

# Two o'clock.

run 10s events
----
2h0m0s: SuccessfulDelete cronjob/hourly: Deleted job hourly-29453820
2h0m0s: SuccessfulCreate cronjob/hourly: Created job hourly-29453880
2h0m0s: SuccessfulCreate job/hourly-29453880: Created pod: hourly-29453880-md8w9
2h0m0s: Killing pod/hourly-29453820-r5nrl: Stopping container main
2h0m0s: Scheduled pod/hourly-29453880-md8w9: Successfully assigned default/hourly-29453880-md8w9 to node-1
2h0m0s: Pulled pod/hourly-29453880-md8w9: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2h0m0s: Created pod/hourly-29453880-md8w9: Container created
2h0m0s: Started pod/hourly-29453880-md8w9: Container started
2h0m9s: now

kubectl get jobs,pods
----
----
NAME                        STATUS    COMPLETIONS   DURATION   AGE
job.batch/hourly-29453880   Running   0/1           9s         9s

NAME                        READY   STATUS        RESTARTS   AGE
pod/hourly-29453820-r5nrl   1/1     Terminating   0          60m
pod/hourly-29453880-md8w9   1/1     Running       0          9s
----
----

# 20 s after it was asked to end, the old pod is gone.

run 20s
----
2h0m29s: now

kubectl get pods
----
NAME                    READY   STATUS    RESTARTS   AGE
hourly-29453880-md8w9   1/1     Running   0          29s

slots cronjob/hourly for=3h
----
Thu 2026-01-01 03:00:00 UTC: Run 100ms later, Replaced after 1h0m0s
Thu 2026-01-01 04:00:00 UTC: Run 100ms later, Replaced after 1h0m0s
Thu 2026-01-01 05:00:00 UTC: Run 100ms later, Unfinished
