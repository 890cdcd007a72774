# kubectl describe does not show a pod's TaintManagerEviction event.
#
# kubectl describe selects events by the pod's UID. The taint eviction controller
# identifies the pod only by namespace and name (emitPodDeletionEvent), so its
# event does not match. "kubectl events" does show the event.

cluster

do hang

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
nodes: [{name: east}]
steps:
- {at: 10s, taintNode: east, taints: "a=b:NoExecute"}
---
apiVersion: batch/v1
kind: Job
metadata: {name: long}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/long created

run 10s
----
10s: now

kubectl events --for pod/long-00001
----
LAST SEEN   TYPE     REASON                 OBJECT           MESSAGE
10s         Normal   Scheduled              Pod/long-00001   Successfully assigned default/long-00001 to east
10s         Normal   Pulling                Pod/long-00001   Pulling image "busybox:1.36"
10s         Normal   Pulled                 Pod/long-00001   Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
10s         Normal   Created                Pod/long-00001   Container created
10s         Normal   Started                Pod/long-00001   Container started
0s          Normal   TaintManagerEviction   Pod/long-00001   Marking for deletion Pod default/long-00001
0s          Normal   Killing                Pod/long-00001   Stopping container main

kubectl describe pod long-00001
----
Name:           long-00001
Namespace:      default
Node:           east/
Start Time:     Thu, 01 Jan 2026 00:00:00 +0000
Labels:         batch.kubernetes.io/controller-uid=381f4588-e695-40cc-a06c-866208c909d2
                batch.kubernetes.io/job-name=long
                controller-uid=381f4588-e695-40cc-a06c-866208c909d2
                job-name=long
Annotations:    <none>
Status:         Failed
IP:             
IPs:            <none>
Controlled By:  Job/long
Containers:
  main:
    Container ID:   
    Image:          busybox:1.36
    Image ID:       
    Port:           <none>
    Host Port:      <none>
    State:          Terminated
      Reason:       Error
      Exit Code:    143
      Started:      Thu, 01 Jan 2026 00:00:00 +0000
      Finished:     Thu, 01 Jan 2026 00:00:10 +0000
    Ready:          False
    Restart Count:  0
    Environment:    <none>
    Mounts:         <none>
Conditions:
  Type                        Status
  DisruptionTarget            True 
  PodReadyToStartContainers   False 
  Initialized                 True 
  Ready                       False 
  ContainersReady             False 
  PodScheduled                True 
Volumes:                      <none>
QoS Class:                    BestEffort
Node-Selectors:               <none>
Tolerations:                  <none>
Events:
  Type    Reason     Age   From               Message
  ----    ------     ----  ----               -------
  Normal  Scheduled  10s   default-scheduler  Successfully assigned default/long-00001 to east
  Normal  Pulling    10s   kubelet            spec.containers{main}: Pulling image "busybox:1.36"
  Normal  Pulled     10s   kubelet            spec.containers{main}: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
  Normal  Created    10s   kubelet            spec.containers{main}: Container created
  Normal  Started    10s   kubelet            spec.containers{main}: Container started
  Normal  Killing    0s    kubelet            spec.containers{main}: Stopping container main
