# The built-in Job controller ignores a Job that another controller manages.
#
# spec.managedBy names the controller that is responsible for a Job (KEP-4368;
# managedByExternalController in pkg/controller/job). The Job "elsewhere" names
# another controller, so it gets no pods and no status, and its deadline is not
# enforced. The Job "here" names the built-in controller,
# kubernetes.io/job-controller, so it runs as usual. The field is immutable.

do succeed after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: elsewhere}
spec:
  managedBy: kueue.x-k8s.io/multikueue
  activeDeadlineSeconds: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: here}
spec:
  managedBy: kubernetes.io/job-controller
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/elsewhere created
job.batch/here created

run 1h events
----
0s: SuccessfulCreate job/here: Created pod: here-vcdmq
0s: Scheduled pod/here-vcdmq: Successfully assigned default/here-vcdmq to node-1
0s: Pulling pod/here-vcdmq: Pulling image "busybox:1.36"
0s: Pulled pod/here-vcdmq: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/here-vcdmq: Container created
0s: Started pod/here-vcdmq: Container started
6s: Completed job/here: Job completed
1h0m0s: now

kubectl get jobs,pods
----
----
NAME                  STATUS     COMPLETIONS   DURATION   AGE
job.batch/elsewhere   Running    0/1                      60m
job.batch/here        Complete   1/1           6s         60m

NAME             READY   STATUS      RESTARTS   AGE
pod/here-vcdmq   0/1     Completed   0          60m
----
----

why job/elsewhere
----
0s: spec.managedBy: kueue.x-k8s.io/multikueue manages the Job, so this controller ignores the Job

show job/elsewhere status
----
status: none

edit job/elsewhere
spec: {managedBy: kubernetes.io/job-controller}
----
The Job "elsewhere" is invalid: spec.managedBy: Invalid value: "kubernetes.io/job-controller": field is immutable

edit job/here
spec: {managedBy: example.com/mine}
----
The Job "here" is invalid: spec.managedBy: Invalid value: "example.com/mine": field is immutable

# The value must be a path with a domain prefix.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: refused}
spec:
  managedBy: mine
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
The Job "refused" is invalid: spec.managedBy: Invalid value: "mine": must be a domain-prefixed path (such as "acme.io/foo")
