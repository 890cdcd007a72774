# concurrencyPolicy ignores a Job that is created manually from a CronJob.
#
# "kubectl create job --from" creates a Job that the CronJob owns, but does not
# list in status.active. The controller warns about a Job that it "did not create
# or forgot" (kubernetes/kubernetes#115335). Replace and Forbid check only
# status.active, so they ignore this Job. Once the Job has finished, the history
# limits apply to it as usual.

do succeed after 20m

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: hourly}
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/hourly created

run 50m
----
50m0s: now

kubectl create job by-hand --from=cronjob/hourly
----
job.batch/by-hand created

show job/by-hand metadata.annotations metadata.ownerReferences
----
metadata.annotations:
  cronjob.kubernetes.io/instantiate: manual
metadata.ownerReferences:
  - apiVersion: batch/v1
    controller: true
    kind: CronJob
    name: hourly
    uid: fd2ffab6-725d-4da7-805b-97c78fd1a2b4

run 15m events
----
50m0s: SuccessfulCreate job/by-hand: Created pod: by-hand-lxfrg
50m0s: UnexpectedJob cronjob/hourly: Saw a job that the controller did not create or forgot: by-hand (x5 until 1h0m1s)
50m0s: Scheduled pod/by-hand-lxfrg: Successfully assigned default/by-hand-lxfrg to node-1
50m0s: Pulling pod/by-hand-lxfrg: Pulling image "busybox:1.36"
50m0s: Pulled pod/by-hand-lxfrg: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
50m0s: Created pod/by-hand-lxfrg: Container created
50m0s: Started pod/by-hand-lxfrg: Container started
1h0m0s: SuccessfulCreate cronjob/hourly: Created job hourly-29453820
1h0m0s: SuccessfulCreate job/hourly-29453820: Created pod: hourly-29453820-r5nrl
1h0m0s: Scheduled pod/hourly-29453820-r5nrl: Successfully assigned default/hourly-29453820-r5nrl to node-1
1h0m0s: Pulled pod/hourly-29453820-r5nrl: Container image "busybox:1.36" already present on machine and can be accessed by the pod
1h0m0s: Created pod/hourly-29453820-r5nrl: Container created
1h0m0s: Started pod/hourly-29453820-r5nrl: Container started
1h5m0s: now

# Both Jobs are running. Despite the policy Replace, the 01:00 Job has not
# replaced the manual Job.

kubectl get jobs
----
NAME              STATUS    COMPLETIONS   DURATION   AGE
by-hand           Running   0/1           15m        15m
hourly-29453820   Running   0/1           5m         5m

kubectl get cronjob hourly
----
NAME     SCHEDULE    TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
hourly   0 * * * *   <none>     False     1        5m              65m

# By 01:30, both Jobs have completed. The history limit is 1, so the controller
# has deleted the older Job, "by-hand".

run 25m
----
1h30m0s: now

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
hourly-29453820   Complete   1/1           20m        30m

# The history limits apply only to Jobs that the CronJob owns. The Job
# "hourly-stranger" has a similar name but no owner, so it is not deleted.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: hourly-stranger}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "busybox:1.36"}]
----
job.batch/hourly-stranger created

run 2h
----
3h30m0s: now

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
hourly-29453940   Complete   1/1           20m        30m
hourly-stranger   Complete   1/1           20m        120m
