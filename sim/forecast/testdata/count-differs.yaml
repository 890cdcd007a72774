kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {name: probe, namespace: default, uid: u-probe, creationTimestamp: '2026-03-02T10:00:00Z'}, spec: {completions: 1,
      parallelism: 1, template: {spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}]}}, backoffLimit: 6}, status: {startTime: '2026-03-02T10:00:00Z',
      failed: 5, conditions: [{type: Failed, status: 'True', reason: BackoffLimitExceeded, message: Job has reached the specified backoff limit, lastTransitionTime: '2026-03-02T10:04:53Z'}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: probe-aaaaa, namespace: default, uid: p-aaaaa, creationTimestamp: '2026-03-02T10:00:00Z', ownerReferences: [
        {apiVersion: batch/v1, kind: Job, name: probe, uid: u-probe, controller: true}]}, spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}],
      nodeName: n1}, status: {phase: Failed, startTime: '2026-03-02T10:00:00Z', containerStatuses: [{name: main, image: 'app:1', restartCount: 0, state: {
            terminated: {exitCode: 1, reason: Error, startedAt: '2026-03-02T10:00:01Z', finishedAt: '2026-03-02T10:00:02Z'}}}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: probe-bbbbb, namespace: default, uid: p-bbbbb, creationTimestamp: '2026-03-02T10:00:05Z', ownerReferences: [
        {apiVersion: batch/v1, kind: Job, name: probe, uid: u-probe, controller: true}]}, spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}],
      nodeName: n1}, status: {phase: Failed, startTime: '2026-03-02T10:00:05Z', containerStatuses: [{name: main, image: 'app:1', restartCount: 0, state: {
            terminated: {exitCode: 1, reason: Error, startedAt: '2026-03-02T10:00:06Z', finishedAt: '2026-03-02T10:00:07Z'}}}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: probe-ccccc, namespace: default, uid: p-ccccc, creationTimestamp: '2026-03-02T10:00:15Z', ownerReferences: [
        {apiVersion: batch/v1, kind: Job, name: probe, uid: u-probe, controller: true}]}, spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}],
      nodeName: n1}, status: {phase: Failed, startTime: '2026-03-02T10:00:15Z', containerStatuses: [{name: main, image: 'app:1', restartCount: 0, state: {
            terminated: {exitCode: 1, reason: Error, startedAt: '2026-03-02T10:00:16Z', finishedAt: '2026-03-02T10:00:17Z'}}}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: probe-ddddd, namespace: default, uid: p-ddddd, creationTimestamp: '2026-03-02T10:00:55Z', ownerReferences: [
        {apiVersion: batch/v1, kind: Job, name: probe, uid: u-probe, controller: true}]}, spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}],
      nodeName: n1}, status: {phase: Failed, startTime: '2026-03-02T10:00:55Z', containerStatuses: [{name: main, image: 'app:1', restartCount: 0, state: {
            terminated: {exitCode: 1, reason: Error, startedAt: '2026-03-02T10:00:56Z', finishedAt: '2026-03-02T10:00:57Z'}}}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: probe-eeeee, namespace: default, uid: p-eeeee, creationTimestamp: '2026-03-02T10:02:15Z', ownerReferences: [
        {apiVersion: batch/v1, kind: Job, name: probe, uid: u-probe, controller: true}]}, spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}],
      nodeName: n1}, status: {phase: Failed, startTime: '2026-03-02T10:02:15Z', containerStatuses: [{name: main, image: 'app:1', restartCount: 0, state: {
            terminated: {exitCode: 1, reason: Error, startedAt: '2026-03-02T10:02:16Z', finishedAt: '2026-03-02T10:02:17Z'}}}]}}
