# A shard of sweep.yaml takes about half an hour. Sometimes the node runs out of
# memory, and the shard is killed.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: sweep
rules:
- job: sweep
  run: 95% succeed after 25m..35m else oomKilled after 1m..30m
