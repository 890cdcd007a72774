# A CronJob creates a Job at each scheduled time.
#
# "0 */5 * * *" means every fifth hour, counted from midnight. The last run of a
# day is at 20:00, so the next run, at 00:00, follows after only four hours. The
# controller syncs the CronJob 100ms after each scheduled time
# (nextScheduleDelta). The Job's name ends with the scheduled time, in minutes
# since 1970.

do succeed after 90s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "0 */5 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/report created

run 20m events
----
20m0s: now

# No Job has been created yet. "slots" advances the clock and prints the outcome
# of each scheduled run. There are nine runs in the next 47 hours.

slots cronjob/report for=47h
----
Thu 2026-01-01 05:00:00 UTC: Run 100ms later, Complete after 1m31s
Thu 2026-01-01 10:00:00 UTC: Run 100ms later, Complete after 1m31s
Thu 2026-01-01 15:00:00 UTC: Run 100ms later, Complete after 1m31s
Thu 2026-01-01 20:00:00 UTC: Run 100ms later, Complete after 1m31s
Fri 2026-01-02 00:00:00 UTC: Run 100ms later, Complete after 1m31s
Fri 2026-01-02 05:00:00 UTC: Run 100ms later, Complete after 1m31s
Fri 2026-01-02 10:00:00 UTC: Run 100ms later, Complete after 1m31s
Fri 2026-01-02 15:00:00 UTC: Run 100ms later, Complete after 1m31s
Fri 2026-01-02 20:00:00 UTC: Run 100ms later, Complete after 1m31s

# By default, a CronJob keeps its last three successful Jobs and its last failed
# Job. The events below cover all nine runs, because jobsim keeps events that a
# real cluster would delete after an hour.

kubectl get jobs
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
report-29455800   Complete   1/1           91s        13h
report-29456100   Complete   1/1           91s        8h
report-29456400   Complete   1/1           91s        3h20m

kubectl get cronjobs
----
NAME     SCHEDULE      TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
report   0 */5 * * *   <none>     False     0        3h20m           47h

kubectl describe cronjob report
----
Name:                          report
Namespace:                     default
Labels:                        <none>
Annotations:                   <none>
Schedule:                      0 */5 * * *
Concurrency Policy:            Allow
Suspend:                       False
Time Zone:                     <unset>
Successful Job History Limit:  3
Failed Job History Limit:      1
Starting Deadline Seconds:     <unset>
Selector:                      <unset>
Parallelism:                   <unset>
Completions:                   <unset>
Pod Template:
  Labels:  <none>
  Containers:
   main:
    Image:           busybox:1.36
    Port:            <none>
    Host Port:       <none>
    Environment:     <none>
    Mounts:          <none>
  Volumes:           <none>
  Node-Selectors:    <none>
  Tolerations:       <none>
Last Schedule Time:  Fri, 02 Jan 2026 20:00:00 +0000
Active Jobs:         <none>
Events:
  Type    Reason            Age    From                Message
  ----    ------            ----   ----                -------
  Normal  SuccessfulCreate  42h    cronjob-controller  Created job report-29454060
  Normal  SawCompletedJob   42h    cronjob-controller  Saw completed job: report-29454060, condition: Complete
  Normal  SuccessfulCreate  37h    cronjob-controller  Created job report-29454360
  Normal  SawCompletedJob   37h    cronjob-controller  Saw completed job: report-29454360, condition: Complete
  Normal  SuccessfulCreate  32h    cronjob-controller  Created job report-29454660
  Normal  SawCompletedJob   32h    cronjob-controller  Saw completed job: report-29454660, condition: Complete
  Normal  SuccessfulCreate  27h    cronjob-controller  Created job report-29454960
  Normal  SuccessfulDelete  27h    cronjob-controller  Deleted job report-29454060
  Normal  SawCompletedJob   27h    cronjob-controller  Saw completed job: report-29454960, condition: Complete
  Normal  SuccessfulCreate  23h    cronjob-controller  Created job report-29455200
  Normal  SuccessfulDelete  23h    cronjob-controller  Deleted job report-29454360
  Normal  SawCompletedJob   23h    cronjob-controller  Saw completed job: report-29455200, condition: Complete
  Normal  SuccessfulCreate  18h    cronjob-controller  Created job report-29455500
  Normal  SuccessfulDelete  18h    cronjob-controller  Deleted job report-29454660
  Normal  SawCompletedJob   18h    cronjob-controller  Saw completed job: report-29455500, condition: Complete
  Normal  SuccessfulCreate  13h    cronjob-controller  Created job report-29455800
  Normal  SuccessfulDelete  13h    cronjob-controller  Deleted job report-29454960
  Normal  SawCompletedJob   13h    cronjob-controller  Saw completed job: report-29455800, condition: Complete
  Normal  SuccessfulCreate  8h     cronjob-controller  Created job report-29456100
  Normal  SuccessfulDelete  8h     cronjob-controller  Deleted job report-29455200
  Normal  SawCompletedJob   8h     cronjob-controller  Saw completed job: report-29456100, condition: Complete
  Normal  SuccessfulCreate  3h20m  cronjob-controller  Created job report-29456400
  Normal  SuccessfulDelete  3h18m  cronjob-controller  Deleted job report-29455500
  Normal  SawCompletedJob   3h18m  cronjob-controller  Saw completed job: report-29456400, condition: Complete

# Kubernetes 1.8 to 1.24 served CronJobs as batch/v1beta1. Kubernetes 1.4 to 1.20
# could also serve batch/v2alpha1, where the kind was first called ScheduledJob.
# jobsim converts such manifests to batch/v1 CronJobs.

apply
apiVersion: batch/v1beta1
kind: CronJob
metadata: {name: older}
spec:
  schedule: "0 */5 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/older created

apply
apiVersion: batch/v2alpha1
kind: ScheduledJob
metadata: {name: oldest}
spec:
  schedule: "0 */5 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/oldest created

kubectl get cj -o wide
----
NAME     SCHEDULE      TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE   CONTAINERS   IMAGES         SELECTOR
older    0 */5 * * *   <none>     False     0        <none>          0s    main         busybox:1.36   <none>
oldest   0 */5 * * *   <none>     False     0        <none>          0s    main         busybox:1.36   <none>
report   0 */5 * * *   <none>     False     0        3h20m           47h   main         busybox:1.36   <none>
