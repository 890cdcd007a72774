# Four kubectl commands cover most everyday work with Jobs.
#
# They are get (with -w to watch), logs, describe, and delete with a label
# selector.

cluster schedule=1s pull=3s start=1s

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    do: succeed after 10s
    log: ["I have finished."]
----

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: oneshot
  labels: {chapter: jobs}
spec:
  template:
    metadata: {labels: {chapter: jobs}}
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/oneshot created

# Like "kubectl get pods -w", "watch pods" prints a row for each update of a pod,
# even if no column changes. In this cluster, scheduling takes 1s, pulling the
# image takes 3s, and starting the container takes 1s.

watch pods
----
NAME            READY   STATUS    RESTARTS   AGE
oneshot-s6bw5   0/1     Pending   0          0s
oneshot-s6bw5   0/1     Pending   0          1s
oneshot-s6bw5   0/1     ContainerCreating   0          1s
oneshot-s6bw5   1/1     Running             0          5s
oneshot-s6bw5   0/1     Completed           0          15s
oneshot-s6bw5   0/1     Completed           0          16s
16s: now

kubectl get jobs,pods
----
----
NAME                STATUS     COMPLETIONS   DURATION   AGE
job.batch/oneshot   Complete   1/1           16s        16s

NAME                READY   STATUS      RESTARTS   AGE
pod/oneshot-s6bw5   0/1     Completed   0          16s
----
----

kubectl logs job/oneshot
----
I have finished.

kubectl describe job oneshot
----
Name:             oneshot
Namespace:        default
Selector:         batch.kubernetes.io/controller-uid=74169d39-1026-40f9-b3b1-217aa5effd0d
Labels:           chapter=jobs
Annotations:      <none>
Parallelism:      1
Completions:      1
Completion Mode:  NonIndexed
Suspend:          false
Backoff Limit:    6
Start Time:       Thu, 01 Jan 2026 00:00:00 +0000
Completed At:     Thu, 01 Jan 2026 00:00:16 +0000
Duration:         16s
Pods Statuses:    0 Active (0 Ready) / 1 Succeeded / 0 Failed
Pod Template:
  Labels:  batch.kubernetes.io/controller-uid=74169d39-1026-40f9-b3b1-217aa5effd0d
           batch.kubernetes.io/job-name=oneshot
           chapter=jobs
           controller-uid=74169d39-1026-40f9-b3b1-217aa5effd0d
           job-name=oneshot
  Containers:
   main:
    Image:         busybox:1.36
    Port:          <none>
    Host Port:     <none>
    Environment:   <none>
    Mounts:        <none>
  Volumes:         <none>
  Node-Selectors:  <none>
  Tolerations:     <none>
Events:
  Type    Reason            Age   From            Message
  ----    ------            ----  ----            -------
  Normal  SuccessfulCreate  16s   job-controller  Created pod: oneshot-s6bw5
  Normal  Completed         0s    job-controller  Job completed

# If related Jobs share a label, one command deletes them all, with their pods.

kubectl delete jobs -l chapter=jobs
----
job.batch "oneshot" deleted from default namespace

watch pods 5s
----
NAME            READY   STATUS      RESTARTS   AGE
oneshot-s6bw5   0/1     Completed   0          16s
oneshot-s6bw5   0/1     Completed   0          16s
oneshot-s6bw5   0/1     Completed   0          16s
21s: now

kubectl get jobs,pods
----
No resources found in default namespace.
