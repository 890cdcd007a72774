# A relabeled pod can keep its tracking finalizer after its Job is deleted.
#
# When a Job is deleted, the controller removes the finalizer from the pods that
# match the Job's selector. It misses a pod whose labels no longer match. As long
# as that pod has its owner reference, the controller ignores changes to it until
# the pod is being deleted (updatePod, enqueueOrphanPod).
#
# Normally, such a pod is released or deleted right away. Injected faults prevent
# that here. The Job controller cannot patch pods until 20s, and the garbage
# collector cannot delete pods until 1m. At 40s, the pod has succeeded but still
# has the finalizer.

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

# Once the garbage collector manages to delete the pod, the Job controller removes
# the finalizer.
run 2m events
----
2m40s: now

kubectl get pods
----
No resources found in default namespace.
