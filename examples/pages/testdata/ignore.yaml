# Using a pod failure policy to ignore pod disruptions (tasks/job/pod-failure-policy):
# the node of a pod is drained while it runs.
apiVersion: batch/v1
kind: Job
metadata:
  name: job-pod-failure-policy-ignore
spec:
  completions: 4
  parallelism: 2
  backoffLimit: 0
  podFailurePolicy:
    rules:
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget}]
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: docker.io/library/bash:5
        command: [bash]
        args: [-c, echo Hello; sleep 90; exit 0]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: drained after 30s, succeed after 90s
