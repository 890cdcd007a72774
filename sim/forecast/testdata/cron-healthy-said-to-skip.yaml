kind: List
items:
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:12:07Z', generation: 1, name: swap, namespace: cj-healthy, uid: u0},
    spec: {concurrencyPolicy: Replace, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: '* * * * *'}, status: {active: [{apiVersion: batch/v1, kind: Job, name: swap-29971756, namespace: cj-healthy, uid: u1}], lastScheduleTime: '2026-12-26T17:16:00Z',
      lastSuccessfulTime: '2026-12-26T17:15:32Z'}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {creationTimestamp: '2026-12-26T17:12:07Z', generation: 1, name: tidy, namespace: cj-healthy, uid: u2},
    spec: {concurrencyPolicy: Forbid, jobTemplate: {spec: {template: {spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}},
      schedule: '* * * * *'}, status: {active: [{apiVersion: batch/v1, kind: Job, name: tidy-29971756, namespace: cj-healthy, uid: u3}], lastScheduleTime: '2026-12-26T17:16:00Z',
      lastSuccessfulTime: '2026-12-26T17:15:32Z'}}
- {apiVersion: batch/v1, kind: Job, metadata: {annotations: {batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-12-26T17:15:00Z'}, creationTimestamp: '2026-12-26T17:15:00Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u4}, name: swap-29971755, namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1,
          controller: true, kind: CronJob, name: swap, uid: u0}], uid: u4}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1,
      podReplacementPolicy: TerminatingOrFailed, selector: {matchLabels: {batch.kubernetes.io/controller-uid: u4}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u4}},
        spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {completionTime: '2026-12-26T17:15:32Z', conditions: [
        {lastTransitionTime: '2026-12-26T17:15:32Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: SuccessCriteriaMet},
        {lastTransitionTime: '2026-12-26T17:15:32Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: Complete}],
      startTime: '2026-12-26T17:15:00Z', succeeded: 1, terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {annotations: {batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-12-26T17:16:00Z'}, creationTimestamp: '2026-12-26T17:16:00Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u1}, name: swap-29971756, namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1,
          controller: true, kind: CronJob, name: swap, uid: u0}], uid: u1}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1,
      podReplacementPolicy: TerminatingOrFailed, selector: {matchLabels: {batch.kubernetes.io/controller-uid: u1}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u1}},
        spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:16:00Z',
      terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {annotations: {batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-12-26T17:15:00Z'}, creationTimestamp: '2026-12-26T17:15:00Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u5}, name: tidy-29971755, namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1,
          controller: true, kind: CronJob, name: tidy, uid: u2}], uid: u5}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1,
      podReplacementPolicy: TerminatingOrFailed, selector: {matchLabels: {batch.kubernetes.io/controller-uid: u5}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u5}},
        spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {completionTime: '2026-12-26T17:15:32Z', conditions: [
        {lastTransitionTime: '2026-12-26T17:15:32Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: SuccessCriteriaMet},
        {lastTransitionTime: '2026-12-26T17:15:32Z', message: Reached expected number of succeeded pods, reason: CompletionsReached, status: 'True', type: Complete}],
      startTime: '2026-12-26T17:15:00Z', succeeded: 1, terminating: 0}}
- {apiVersion: batch/v1, kind: Job, metadata: {annotations: {batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-12-26T17:16:00Z'}, creationTimestamp: '2026-12-26T17:16:00Z',
      generation: 1, labels: {batch.kubernetes.io/controller-uid: u3}, name: tidy-29971756, namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1,
          controller: true, kind: CronJob, name: tidy, uid: u2}], uid: u3}, spec: {backoffLimit: 6, completionMode: NonIndexed, completions: 1, parallelism: 1,
      podReplacementPolicy: TerminatingOrFailed, selector: {matchLabels: {batch.kubernetes.io/controller-uid: u3}}, template: {metadata: {labels: {batch.kubernetes.io/controller-uid: u3}},
        spec: {containers: [{image: 'registry.example/app:1', name: main}], restartPolicy: Never}}}, status: {active: 1, startTime: '2026-12-26T17:16:00Z',
      terminating: 0}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:15:00Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u4}, name: swap-29971755-jdd5m,
      namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: swap-29971755, uid: u4}], uid: u6}, spec: {containers: [
        {image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1',
          name: main, restartCount: 0, state: {terminated: {exitCode: 0, finishedAt: '2026-12-26T17:15:31Z', reason: Completed, startedAt: '2026-12-26T17:15:00Z'}}}],
      phase: Succeeded, startTime: '2026-12-26T17:15:00Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:16:00Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u1}, name: swap-29971756-8h6bx, namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1, controller: true,
          kind: Job, name: swap-29971756, uid: u1}], uid: u7}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never},
    status: {containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {running: {startedAt: '2026-12-26T17:16:01Z'}}}], phase: Running,
      startTime: '2026-12-26T17:16:01Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:15:00Z', generation: 1, labels: {batch.kubernetes.io/controller-uid: u5}, name: tidy-29971755-t7vln,
      namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1, controller: true, kind: Job, name: tidy-29971755, uid: u5}], uid: u8}, spec: {containers: [
        {image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never}, status: {containerStatuses: [{image: 'registry.example/app:1',
          name: main, restartCount: 0, state: {terminated: {exitCode: 0, finishedAt: '2026-12-26T17:15:31Z', reason: Completed, startedAt: '2026-12-26T17:15:00Z'}}}],
      phase: Succeeded, startTime: '2026-12-26T17:15:00Z'}}
- {apiVersion: v1, kind: Pod, metadata: {creationTimestamp: '2026-12-26T17:16:00Z', finalizers: [batch.kubernetes.io/job-tracking], generation: 1, labels: {
        batch.kubernetes.io/controller-uid: u3}, name: tidy-29971756-jmr26, namespace: cj-healthy, ownerReferences: [{apiVersion: batch/v1, controller: true,
          kind: Job, name: tidy-29971756, uid: u3}], uid: u9}, spec: {containers: [{image: 'registry.example/app:1', name: main}], nodeName: n1, restartPolicy: Never},
    status: {containerStatuses: [{image: 'registry.example/app:1', name: main, restartCount: 0, state: {running: {startedAt: '2026-12-26T17:16:01Z'}}}], phase: Running,
      startTime: '2026-12-26T17:16:01Z'}}
