# Each container has its own crash loop.
#
# The kubelet keeps the back-off by pod and container (GetBackoffKey). Of two
# containers in a pod, the one that fails all the time waits for 80 s when the
# other one fails for the first time, and that one is restarted at once. In a new pod
# everything begins anew.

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

# At 101 s the one container waits for its next run. The other was restarted as it
# failed, and runs for the second time.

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

# Its second failure, at 200 s, is the first that it has to wait for.

run 100s
----
3m21s: now

waiting
----
pair-hs7gw: container bad: CrashLoopBackOff: back-off 2m40s restarting failed container=bad pod=pair-hs7gw_default(885734ec-b352-4276-87d7-ec6ce0dafed3)
pair-hs7gw: container good: CrashLoopBackOff: back-off 10s restarting failed container=good pod=pair-hs7gw_default(885734ec-b352-4276-87d7-ec6ce0dafed3)
