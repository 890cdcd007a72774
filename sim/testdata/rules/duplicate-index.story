# An Indexed Job deletes duplicate pods of an index.
#
# Here a user creates two pods for index 0. An Indexed Job with a manual selector
# then adopts both. Although parallelism allows three pods, the controller keeps
# only one active pod per index (appendDuplicatedIndexPodsForRemoval). It keeps
# the pod with the most progress, which here is the older pod. The deleted pod
# does not count as failed.

do succeed after 30s

apply
apiVersion: v1
kind: Pod
metadata: {name: first, labels: {task: convert}, annotations: {batch.kubernetes.io/job-completion-index: "0"}}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox:1.36}]
----
pod/first created

run 3s
----
3s: now

apply
apiVersion: v1
kind: Pod
metadata: {name: second, labels: {task: convert}, annotations: {batch.kubernetes.io/job-completion-index: "0"}}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox:1.36}]
----
pod/second created

run 3s
----
6s: now

apply
apiVersion: batch/v1
kind: Job
metadata: {name: parts}
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  manualSelector: true
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/parts created

run 3s events
----
6s: SuccessfulDelete job/parts: Deleted pod: second
6s: Killing pod/second: Stopping container main
7s: SuccessfulCreate job/parts: Created pod: parts-1-5xkh7
7s: SuccessfulCreate job/parts: Created pod: parts-2-vnv2h
7s: Scheduled pod/parts-1-5xkh7: Successfully assigned default/parts-1-5xkh7 to node-1
7s: Scheduled pod/parts-2-vnv2h: Successfully assigned default/parts-2-vnv2h to node-1
7s: Pulled pod/parts-1-5xkh7: Container image "busybox:1.36" already present on machine and can be accessed by the pod
7s: Created pod/parts-1-5xkh7: Container created
7s: Started pod/parts-1-5xkh7: Container started
7s: Pulled pod/parts-2-vnv2h: Container image "busybox:1.36" already present on machine and can be accessed by the pod
7s: Created pod/parts-2-vnv2h: Container created
7s: Started pod/parts-2-vnv2h: Container started
9s: now

until done
----
38s: now

pods job/parts
----
first: created at 0s, Completed
parts-1-5xkh7: created at 7s, Completed
parts-2-vnv2h: created at 7s, Completed

show job/parts status.completedIndexes status.succeeded status.failed
----
status.completedIndexes: 0-2
status.succeeded: 3
status.failed: none

why job/parts
----
6s: spec.selector: pod first has no controller, and its labels match: the Job adopts it
6s: spec.selector: pod second has no controller, and its labels match: the Job adopts it
6s: spec.completionMode: deleting 1 pod that has an invalid or duplicate completion index
7s: spec.parallelism: 1 pod is active, 3 are desired: creating 2
31s: tracking finalizers: pod first counts as succeeded: the totals are 1 succeeded and 0 failed
38s: spec.completions: 3 successes of 3 required, and no pod is active, so the Job has succeeded
38s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 3 succeeded and 0 failed
