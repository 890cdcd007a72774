# RestartAllContainers restarts a pod in place, including its init containers.
#
# If a container's exit code matches a rule with this action, the kubelet stops
# the other containers one at a time, with a grace period of 2s each. It then
# removes all containers, and starts again with the first init container, without
# a back-off (KEP-5532). The pod keeps its name and node, and the Job counts no
# failed pod.
#
# Here "worker" exits with 88 at 11s, and succeeds in its second run. The pod's
# status does not keep that exit code, because each container's lastState is
# replaced by one with the reason RestartingAllContainers.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: setup
  run: succeed after 1s
- container: worker
  run: exit 88 after 10s, succeed after 10s
- container: monitor
  run: succeed after 12s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: anew}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: setup, image: busybox:1.36}]
      containers:
      - name: worker
        image: busybox:1.36
        restartPolicy: Never
        restartPolicyRules:
        - action: RestartAllContainers
          exitCodes: {operator: In, values: [88]}
      - {name: monitor, image: busybox:1.36}
----
job.batch/anew created

run events
----
0s: SuccessfulCreate job/anew: Created pod: anew-6sc2t
0s: Scheduled pod/anew-6sc2t: Successfully assigned default/anew-6sc2t to node-1
0s: Pulling pod/anew-6sc2t: Pulling image "busybox:1.36"
0s: Pulled pod/anew-6sc2t: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/anew-6sc2t: Container created (x2 until 11s)
0s: Started pod/anew-6sc2t: Container started (x2 until 11s)
1s: Pulled pod/anew-6sc2t: Container image "busybox:1.36" already present on machine and can be accessed by the pod (x2 until 12s)
1s: Pulled pod/anew-6sc2t: Container image "busybox:1.36" already present on machine and can be accessed by the pod (x2 until 12s)
1s: Created pod/anew-6sc2t: Container created (x2 until 12s)
1s: Started pod/anew-6sc2t: Container started (x2 until 12s)
1s: Created pod/anew-6sc2t: Container created (x2 until 12s)
1s: Started pod/anew-6sc2t: Container started (x2 until 12s)
11s: Killing pod/anew-6sc2t: killing
11s: Pulled pod/anew-6sc2t: Container image "busybox:1.36" already present on machine and can be accessed by the pod
24s: Completed job/anew: Job completed
24s: now

why pod/anew-6sc2t
----
11s: container restart rules: container worker ended with exit code 88, so restartPolicyRules[0] restarts all containers
24s: pod phase: the pod has succeeded: 2 containers ended with exit code 0

kubectl get pods
----
NAME         READY   STATUS      RESTARTS   AGE
anew-6sc2t   0/2     Completed   2          24s

# The kubelet decides which containers to stop when the restart begins. Here it
# stops "slow" from 10s to 12s. "monitor" exits by itself at 11s, but still gets a
# Killing event at 12s.

cluster names=numbered

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- container: worker
  run: exit 88 after 10s, succeed after 10s
- container: slow
  run: {do: succeed after 1m, onTerm: {ignore: true}}
- container: monitor
  run: succeed after 11s
----

apply
apiVersion: v1
kind: Pod
metadata: {name: anew}
spec:
  restartPolicy: Never
  containers:
  - name: worker
    image: busybox:1.36
    restartPolicy: Never
    restartPolicyRules:
    - action: RestartAllContainers
      exitCodes: {operator: In, values: [88]}
  - {name: slow, image: busybox:1.36}
  - {name: monitor, image: busybox:1.36}
----
pod/anew created

run 15s events
----
0s: Scheduled pod/anew: Successfully assigned default/anew to node-1
0s: Pulling pod/anew: Pulling image "busybox:1.36"
0s: Pulling pod/anew: Pulling image "busybox:1.36"
0s: Pulling pod/anew: Pulling image "busybox:1.36"
0s: Pulled pod/anew: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Pulled pod/anew: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Pulled pod/anew: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/anew: Container created (x2 until 12s)
0s: Started pod/anew: Container started (x2 until 12s)
0s: Created pod/anew: Container created (x2 until 12s)
0s: Started pod/anew: Container started (x2 until 12s)
0s: Created pod/anew: Container created (x2 until 12s)
0s: Started pod/anew: Container started (x2 until 12s)
10s: Killing pod/anew: killing
12s: Killing pod/anew: killing
12s: Pulled pod/anew: Container image "busybox:1.36" already present on machine and can be accessed by the pod
12s: Pulled pod/anew: Container image "busybox:1.36" already present on machine and can be accessed by the pod
12s: Pulled pod/anew: Container image "busybox:1.36" already present on machine and can be accessed by the pod
15s: now
