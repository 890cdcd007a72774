kind: List
items:
- {apiVersion: batch/v1, kind: Job, metadata: {creationTimestamp: '2026-12-26T17:07:29Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u0},
      name: vap, namespace: vap, uid: u0}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1, podReplacementPolicy: TerminatingOrFailed,
      selector: {matchLabels: {batch.kubernetes.io/controller-uid: u0}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u0}}, spec: {
          containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {conditions: [{lastTransitionTime: '2026-12-26T17:07:47Z',
          message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: SuccessCriteriaMet}], startTime: '2026-12-26T17:07:29Z',
      terminating: 0, uncountedTerminatedPods: {succeeded: [u1]}}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:07:29Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u0}, name: vap-bmbtn, namespace: vap, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: vap,
          uid: u0}], uid: u1}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [
        {image: 'registry.example/app:1', name: main, restartCount: 0, state: {terminated: {exitCode: 0, finishedAt: '2026-12-26T17:07:46Z', reason: Completed,
              startedAt: '2026-12-26T17:07:30Z'}}}], phase: Succeeded, startTime: '2026-12-26T17:07:30Z'}}
