# A pod with other labels, whose Job is gone.
#
# When a Job goes, its controller takes the finalizer off the pods that the Job's selector
# matches. A pod whose labels no longer match is not among them. As long as it names a
# controller, it is looked at again only when it is being deleted, whatever else changes of it
# (updatePod, enqueueOrphanPod). Until then it keeps the finalizer. This takes an API server
# that refuses the calls which would let go of the pod, or delete it, at once.

do succeed after 30s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
faults:
- {component: job-controller, verb: patch, kind: Pod, until: 20s}
- {component: generic-garbage-collector, verb: delete, kind: Pod, until: 1m}
---
apiVersion: batch/v1
kind: Job
metadata: {name: gone}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/gone created

run 2s
----
2s: now

kubectl label pod gone-00001 batch.kubernetes.io/controller-uid- controller-uid-
----
pod/gone-00001 unlabeled

run 8s
----
10s: now

kubectl delete job gone
----
job.batch "gone" deleted from default namespace

run 30s events
----
40s: now

kubectl get pods -o custom-columns=NAME:.metadata.name,PHASE:.status.phase,OWNER:.metadata.ownerReferences[0].name,FINALIZERS:.metadata.finalizers
----
NAME         PHASE       OWNER   FINALIZERS
gone-00001   Succeeded   gone    [batch.kubernetes.io/job-tracking]

run 2m events
----
2m40s: now

kubectl get pods
----
No resources found in default namespace.
