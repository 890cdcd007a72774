# Each container has its own CrashLoopBackOff delay.
#
# The kubelet tracks the back-off by pod and container (GetBackoffKey), so one
# container's failures do not delay another container or a new pod. Here the
# container "bad" fails after 1s in every run, and "good" fails after 100s.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: bad, run: fail after 1s}
- {container: good, run: fail after 100s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pair}
spec:
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - {name: bad, image: busybox:1.36}
      - {name: good, image: busybox:1.36}
----
job.batch/pair created

# At 101s, "bad" is waiting for a back-off of 80s. "good" failed for the first
# time at 100s, and was restarted immediately.

run 101s
----
1m41s: now

waiting
----
pair-hs7gw: container bad: CrashLoopBackOff: back-off 1m20s restarting failed container=bad pod=pair-hs7gw_default(885734ec-b352-4276-87d7-ec6ce0dafed3)

kubectl get pods
----
NAME         READY   STATUS             RESTARTS     AGE
pair-hs7gw   1/2     CrashLoopBackOff   5 (1s ago)   101s

# "good" fails again at 200s, and gets its first back-off, of 10s.

run 100s
----
3m21s: now

waiting
----
pair-hs7gw: container bad: CrashLoopBackOff: back-off 2m40s restarting failed container=bad pod=pair-hs7gw_default(885734ec-b352-4276-87d7-ec6ce0dafed3)
pair-hs7gw: container good: CrashLoopBackOff: back-off 10s restarting failed container=good pod=pair-hs7gw_default(885734ec-b352-4276-87d7-ec6ce0dafed3)
