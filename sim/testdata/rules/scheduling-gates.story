# A pod is not scheduled until all its scheduling gates are removed.

cluster names=numbered

do succeed after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: gated}
spec:
  template:
    spec:
      restartPolicy: Never
      schedulingGates: [{name: example.com/quota}, {name: example.com/data}]
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/gated created

run 2s
----
2s: now

kubectl get pods
----
NAME          READY   STATUS            RESTARTS   AGE
gated-00001   0/1     SchedulingGated   0          2s

# A strategic merge patch merges the list of gates by name, so an empty list
# removes nothing.
kubectl patch pod gated-00001 -p '{"spec":{"schedulingGates":[]}}'
----
pod/gated-00001 patched (no change)

# The directive "$patch": "delete" removes one gate by name.
kubectl patch pod gated-00001 -p '{"spec":{"schedulingGates":[{"$patch":"delete","name":"example.com/quota"}]}}'
----
pod/gated-00001 patched

show pod/1 spec.schedulingGates
----
spec.schedulingGates:
  - name: example.com/data

# Setting the list to null removes all remaining gates, so the pod can run.
kubectl patch pod gated-00001 -p '{"spec":{"schedulingGates":null}}'
----
pod/gated-00001 patched

until done
----
8s: now

kubectl get jobs
----
NAME    STATUS     COMPLETIONS   DURATION   AGE
gated   Complete   1/1           8s         8s
