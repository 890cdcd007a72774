# With restartPolicy OnFailure, a failed container restarts in the same pod.
#
# The pod itself does not fail, so the Job does not replace it, and the restarts
# do not increase status.failed. They appear in the pod's RESTARTS column.

do fail after 1s saying "attempt {attempt}: connection refused"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created

run 40s
----
40s: now

kubectl get jobs,pods
----
----
NAME           STATUS    COMPLETIONS   DURATION   AGE
job.batch/pi   Running   0/1           40s        40s

NAME           READY   STATUS             RESTARTS     AGE
pod/pi-cwk8l   0/1     CrashLoopBackOff   3 (6s ago)   40s
----
----

# After three restarts, the Job has one active pod and no failed pods. Older
# versions of kubectl printed "1 Running / 0 Succeeded / 0 Failed".

kubectl describe job pi | grep Statuses
----
Pods Statuses:    1 Active (0 Ready) / 0 Succeeded / 0 Failed

# kubectl logs shows the container's latest run, even if that run has ended. Here
# it is the fourth run. While the container waits to restart, --previous shows the
# same run (validateContainerLogStatus in the kubelet), so the third run's log is
# no longer available.

kubectl logs pi-cwk8l
----
attempt 4: connection refused

kubectl logs pi-cwk8l --previous
----
attempt 4: connection refused

# The restarts do not go on forever. With the default backoffLimit of 6, the sixth
# restart fails the Job, which deletes the pod and its log. See
# ../pitfalls/p02-the-pod-and-its-log-vanish.story.
