apiVersion: jobsim.dev/v1alpha1
kind: Cluster
start: 2026-03-01T00:00:00Z
names: numbered
nodes:
- {name: east, pods: 10, cpu: 2, memory: 4Gi, labels: {disk: fast}}
- {name: west, cpu: 4, resources: {nvidia.com/gpu: 2}, taints: ["team=ml:PreferNoSchedule"]}
priorityClasses: [{name: low, value: 1, globalDefault: true}]
latency: {schedule: 100ms, pull: 2s, start: 500ms}
quotas: [{name: few, namespace: default, pods: 20}]
jobController: {podFailureBackOff: {initial: 5s, max: 1m}}
kubelet: {crashLoop: {initial: 5s, max: 1m}, cadence: true}
watchLag: {job-controller: 1s}
eventTTL: 1h
faults:
- {component: job-controller, verb: create, kind: Pod, last: 1, failure: conflict}
steps:
- {at: 30s, addNode: north, cpu: 2}
- {at: 50s, drainNode: east}
- {at: 55s, restartController: job-controller}
- {at: 1m, suspend: job/queue}
- {at: 70s, resume: job/queue}
- {at: 80s, rebootNode: north, chance: 50%}
