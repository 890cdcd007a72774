# restartPolicy OnFailure: one pod, again and again.
#
# The kubelet restarts a failed container inside the same pod. The pod has not
# failed, it is not replaced, and the Job has nothing to count: status.failed
# stays 0 however often the program crashes. What grows is RESTARTS, in the pod.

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

# "1 Running / 0 Succeeded / 0 Failed", as describe put it once; today it says
# Active.

kubectl describe job pi | grep Statuses
----
Pods Statuses:    1 Active (0 Ready) / 0 Succeeded / 0 Failed

# The log that one gets is that of the latest run, be it over: here the fourth, the
# first and three restarts. While the container waits, --previous is the same run
# (kubelet: validateContainerLogStatus); what the third wrote is lost.

kubectl logs pi-cwk8l
----
attempt 4: connection refused

kubectl logs pi-cwk8l --previous
----
attempt 4: connection refused

# It does not go on for ever: with the default limit of 6, the sixth restart ends
# the Job, and the pod is deleted with its log. That is another story.
