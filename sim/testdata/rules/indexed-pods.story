# A pod of an Indexed Job can find its index in several places.
#
# The Job runs a pod for each index from 0 to completions - 1. The index appears
# in the pod's name and hostname, in a label, and in an annotation. Each container
# also gets it in the environment variable JOB_COMPLETION_INDEX.

cluster start=1s

do succeed after 10s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: sweep}
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/sweep created

run 1500ms events
----
0s: SuccessfulCreate job/sweep: Created pod: sweep-0-v5kt5
0s: SuccessfulCreate job/sweep: Created pod: sweep-1-mtmq9
0s: Scheduled pod/sweep-0-v5kt5: Successfully assigned default/sweep-0-v5kt5 to node-1
0s: Scheduled pod/sweep-1-mtmq9: Successfully assigned default/sweep-1-mtmq9 to node-1
0s: Pulling pod/sweep-0-v5kt5: Pulling image "busybox:1.36"
0s: Pulled pod/sweep-0-v5kt5: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Pulling pod/sweep-1-mtmq9: Pulling image "busybox:1.36"
0s: Pulled pod/sweep-1-mtmq9: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
1s: Created pod/sweep-0-v5kt5: Container created
1s: Started pod/sweep-0-v5kt5: Container started
1s: Created pod/sweep-1-mtmq9: Container created
1s: Started pod/sweep-1-mtmq9: Container started
1.5s: now

show pod/1 metadata.generateName metadata.labels metadata.annotations spec.hostname spec.containers
----
metadata.generateName: sweep-0-
metadata.labels:
  batch.kubernetes.io/controller-uid: aa306f50-4980-4246-b41b-6e60d396e2d5
  batch.kubernetes.io/job-completion-index: "0"
  batch.kubernetes.io/job-name: sweep
  controller-uid: aa306f50-4980-4246-b41b-6e60d396e2d5
  job-name: sweep
metadata.annotations:
  batch.kubernetes.io/job-completion-index: "0"
spec.hostname: sweep-0
spec.containers:
  - env:
    - name: JOB_COMPLETION_INDEX
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.labels['batch.kubernetes.io/job-completion-index']
    image: busybox:1.36
    imagePullPolicy: IfNotPresent
    name: main

kubectl get pods -l batch.kubernetes.io/job-completion-index=1
----
NAME            READY   STATUS    RESTARTS   AGE
sweep-1-mtmq9   1/1     Running   0          1s

run 15s
----
16.5s: now

# Indexes 0 and 1 have succeeded, and the next two indexes are running.

kubectl describe job sweep | grep -e Completed -e Completion -e Statuses
----
Completions:        5
Completion Mode:    Indexed
Pods Statuses:      2 Active (2 Ready) / 2 Succeeded / 0 Failed
Completed Indexes:  0,1

until done
----
36s: now

show job/sweep status.completedIndexes status.succeeded
----
status.completedIndexes: 0-4
status.succeeded: 5
