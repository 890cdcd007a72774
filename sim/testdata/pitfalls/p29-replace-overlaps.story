# With concurrencyPolicy Replace, the pods of two Jobs can run at the same time.
#
# The controller deletes the active Job and creates the next Job in the same sync.
# The old Job disappears immediately, and the garbage collector then deletes its
# pod. That pod has a grace period of 30s to stop, during which the new Job's pod
# is already running. To avoid this overlap, use Forbid or a lock.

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

# At 02:00, the first Job is still running, so the controller replaces it.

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

# The old pod exits 20s after SIGTERM, which ends the overlap.

run 20s
----
2h0m29s: now

kubectl get pods
----
NAME                    READY   STATUS    RESTARTS   AGE
hourly-29453880-md8w9   1/1     Running   0          29s

# "slots" advances the clock and prints the outcome of each scheduled run. Each
# Job needs 90m, so it is replaced before it can finish.

slots cronjob/hourly for=3h
----
Thu 2026-01-01 03:00:00 UTC: Run 100ms later, Replaced after 1h0m0s
Thu 2026-01-01 04:00:00 UTC: Run 100ms later, Replaced after 1h0m0s
Thu 2026-01-01 05:00:00 UTC: Run 100ms later, Unfinished
