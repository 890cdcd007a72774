# A force-deleted pod keeps running on a disconnected node.
#
# "kubectl delete --force" removes a pod from the API without waiting for its
# program to stop. A disconnected kubelet cannot learn of the deletion until it
# reconnects. Here a queue has two items, which take 10m each. The first pod has
# taken item 1 when its node is disconnected.

cluster nodes=east:1,west:1

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    workQueue:
      items: 2
      item: {after: 10m, do: succeed, log: "item {item} is done"}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: worker}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/worker created

run 1m
----
1m0s: now

node lose east

run 1m
----
2m0s: now

kubectl delete pod worker-jh9hx --force
----
Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.
pod "worker-jh9hx" force deleted from default namespace

# Force-deleting the first pod cancels its eviction, which was due at 6m50s (50s
# to notice the lost node, plus a toleration of 300s). The replacement pod takes
# item 2. Meanwhile, the first program finishes item 1 and finds the queue empty,
# although Kubernetes no longer knows about that program.

run events
----
2m1s: SuccessfulCreate job/worker: Created pod: worker-7vk7p
2m1s: Scheduled pod/worker-7vk7p: Successfully assigned default/worker-7vk7p to west
2m1s: TaintManagerEviction pod/worker-jh9hx: Cancelling deletion of Pod default/worker-jh9hx
2m1s: Pulling pod/worker-7vk7p: Pulling image "busybox:1.36"
2m1s: Pulled pod/worker-7vk7p: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
2m1s: Created pod/worker-7vk7p: Container created
2m1s: Started pod/worker-7vk7p: Container started
12m2s: Completed job/worker: Job completed
12m2s: now

kubectl logs job/worker
----
item 2 is done

# "unused" lists the parts of the workload that no container used. It prints
# nothing, so no item is left in the queue.
unused
----
