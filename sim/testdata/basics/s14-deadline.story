# activeDeadlineSeconds limits how long the whole Job may run.
#
# The deadline counts from the Job's start time, and covers all pods and retries.
# It applies even if backoffLimit would allow more retries
# (kubernetes.io/docs/concepts/workloads/controllers/job, "Job termination and
# cleanup"). When the deadline passes, the Job's active pods are deleted, and
# count as failed.

do hang

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi-deadline}
spec:
  activeDeadlineSeconds: 1
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi-deadline created

run events
----
0s: SuccessfulCreate job/pi-deadline: Created pod: pi-deadline-b8ghd
0s: Scheduled pod/pi-deadline-b8ghd: Successfully assigned default/pi-deadline-b8ghd to node-1
0s: Pulling pod/pi-deadline-b8ghd: Pulling image "perl:5.34"
0s: Pulled pod/pi-deadline-b8ghd: Successfully pulled image "perl:5.34" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/pi-deadline-b8ghd: Container created
0s: Started pod/pi-deadline-b8ghd: Container started
1s: SuccessfulDelete job/pi-deadline: Deleted pod: pi-deadline-b8ghd
1s: Killing pod/pi-deadline-b8ghd: Stopping container pi
2s: DeadlineExceeded job/pi-deadline: Job was active longer than specified deadline
2s: now

kubectl describe job pi-deadline
----
Name:                     pi-deadline
Namespace:                default
Selector:                 batch.kubernetes.io/controller-uid=4a250e6c-bbd1-43a7-959d-cdec333b1aae
Labels:                   batch.kubernetes.io/controller-uid=4a250e6c-bbd1-43a7-959d-cdec333b1aae
                          batch.kubernetes.io/job-name=pi-deadline
                          controller-uid=4a250e6c-bbd1-43a7-959d-cdec333b1aae
                          job-name=pi-deadline
Annotations:              <none>
Parallelism:              1
Completions:              1
Completion Mode:          NonIndexed
Suspend:                  false
Backoff Limit:            6
Start Time:               Thu, 01 Jan 2026 00:00:00 +0000
Active Deadline Seconds:  1s
Pods Statuses:            0 Active (0 Ready) / 0 Succeeded / 1 Failed
Pod Template:
  Labels:  batch.kubernetes.io/controller-uid=4a250e6c-bbd1-43a7-959d-cdec333b1aae
           batch.kubernetes.io/job-name=pi-deadline
           controller-uid=4a250e6c-bbd1-43a7-959d-cdec333b1aae
           job-name=pi-deadline
  Containers:
   pi:
    Image:         perl:5.34
    Port:          <none>
    Host Port:     <none>
    Environment:   <none>
    Mounts:        <none>
  Volumes:         <none>
  Node-Selectors:  <none>
  Tolerations:     <none>
Events:
  Type     Reason            Age   From            Message
  ----     ------            ----  ----            -------
  Normal   SuccessfulCreate  2s    job-controller  Created pod: pi-deadline-b8ghd
  Normal   SuccessfulDelete  1s    job-controller  Deleted pod: pi-deadline-b8ghd
  Warning  DeadlineExceeded  0s    job-controller  Job was active longer than specified deadline

# The pod was deleted, so its log is gone too.

kubectl get jobs,pods
----
NAME                    STATUS   COMPLETIONS   DURATION   AGE
job.batch/pi-deadline   Failed   0/1           2s         2s

# Since Kubernetes 1.31, a failed Job has two conditions. It gets FailureTarget
# when the controller decides to fail it, and Failed when all its pods have
# terminated (kubernetes.io/docs/concepts/workloads/controllers/job, "Terminal Job
# conditions").

show job/pi-deadline status.failed status.conditions
----
status.failed: 1
status.conditions:
  - lastProbeTime: "2026-01-01T00:00:01Z"
    lastTransitionTime: "2026-01-01T00:00:01Z"
    message: Job was active longer than specified deadline
    reason: DeadlineExceeded
    status: "True"
    type: FailureTarget
  - lastProbeTime: "2026-01-01T00:00:02Z"
    lastTransitionTime: "2026-01-01T00:00:02Z"
    message: Job was active longer than specified deadline
    reason: DeadlineExceeded
    status: "True"
    type: Failed

why job/pi-deadline
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1s: spec.activeDeadlineSeconds: the Job has been active for 1s, and 1s is the limit, so the Job fails
1s: FailureTarget: the Job fails: deleting 1 active pod
1s: tracking finalizers: pod pi-deadline-b8ghd counts as failed: the totals are 0 succeeded and 1 failed
1s: FailureTarget: the Job will fail after 1 terminating pod has ended
