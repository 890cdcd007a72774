kind: List
items:
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:04:20Z', involvedObject: {apiVersion: batch/v1, kind: Job, name: gone-migrate, namespace: helm2, uid: u0},
    kind: Event, lastTimestamp: '2026-12-26T17:04:20Z', message: 'Created pod: gone-migrate-p57ps', metadata: {namespace: helm2}, reason: SuccessfulCreate,
    type: Normal}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:04:34Z', involvedObject: {apiVersion: batch/v1, kind: Job, name: gone-migrate, namespace: helm2, uid: u0},
    kind: Event, lastTimestamp: '2026-12-26T17:04:34Z', message: 'Created pod: gone-migrate-bxg6b', metadata: {namespace: helm2}, reason: SuccessfulCreate,
    type: Normal}
- {apiVersion: v1, firstTimestamp: '2026-12-26T17:04:39Z', involvedObject: {apiVersion: batch/v1, kind: Job, name: gone-migrate, namespace: helm2, uid: u0},
    kind: Event, lastTimestamp: '2026-12-26T17:04:39Z', message: Job has reached the specified backoff limit, metadata: {namespace: helm2}, reason: BackoffLimitExceeded,
    type: Warning}
