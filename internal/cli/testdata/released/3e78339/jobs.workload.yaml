apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata: {name: jobs}
rules:
- job: shards
  container: fetch
  run:
    tries:
    - {tries: "1", run: imageCannotBePulled}
    - {tries: 2-, run: succeed after 1s..3s}
- job: shard*
  namespace: default
  run:
    indexes:
      0: {do: exit 3, log: [one, "replica {replica}"], reason: Error, after: 1s..2s..9s}
      1: {sequence: [oomKilled after 5s, succeed after 2m], onTerm: {after: 3s, exitCode: 0, log: bye}}
      "*":
        chance: 0.6
        then: succeed
        else: fail
        after: exponential 40s
        onProbe: {answersAfter: 1s}
- job: queue
  run:
    containers:
      worker:
        attempts:
        - {attempts: 1-2, run: fail after 4s}
        - {attempts: 3-, run: {workQueue: {items: 10, item: succeed after 20s}}}
      "*": hang
