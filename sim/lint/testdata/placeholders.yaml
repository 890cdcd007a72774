# Valid manifests with many findings, and many fields that depend on each other. Each line has at most one scalar.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
  namespace: team
  labels:
    app: report
spec:
  schedule: "* */5 1 * 1"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  suspend: false
  startingDeadlineSeconds: 0
  failedJobsHistoryLimit: 0
  jobTemplate:
    spec:
      backoffLimit: 6
      ttlSecondsAfterFinished: 5
      template:
        spec:
          restartPolicy: OnFailure
          securityContext:
            runAsNonRoot: true
            runAsUser: 0
            seccompProfile:
              type: Localhost
              localhostProfile: audit.json
          tolerations:
            - operator: Exists
              effect: NoExecute
              tolerationSeconds: 30
          containers:
            - name: main
              image: app
              imagePullPolicy: Always
              command:
                - sh -c
                - ./report
              env:
                - name: POD
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.name
              resources:
                requests:
                  cpu: 100m
                  memory: 1Gi
                limits:
                  cpu: 500m
                  memory: 2Gi
              volumeMounts:
                - name: data
                  mountPath: /data
          volumes:
            - name: data
              persistentVolumeClaim:
                claimName: data
---
apiVersion: batch/v1
kind: Job
metadata:
  name: shards
spec:
  completionMode: Indexed
  completions: 10
  parallelism: 2
  backoffLimitPerIndex: 5
  maxFailedIndexes: 3
  activeDeadlineSeconds: 60
  podReplacementPolicy: Failed
  successPolicy:
    rules:
      - succeededIndexes: 0-8
        succeededCount: 4
  podFailurePolicy:
    rules:
      - action: FailIndex
        onExitCodes:
          containerName: main
          operator: In
          values:
            - 1
            - 42
            - 50
  template:
    spec:
      restartPolicy: Never
      initContainers:
        - name: proxy
          image: proxy
          restartPolicy: Always
          command:
            - tail
            - -f
            - /dev/null
          readinessProbe:
            httpGet:
              port: 8080
      containers:
        - name: main
          image: app
          livenessProbe:
            periodSeconds: 5
            exec:
              command:
                - "false"
        - name: log
          image: app
          command:
            - sleep
            - infinity
        - name: browser
          image: app
          restartPolicy: Always
---
apiVersion: batch/v1beta1
kind: CronJob
metadata:
  name: slow
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 350
      template:
        metadata:
          labels:
            app: slow
        spec:
          restartPolicy: Never
          serviceAccountName: slow
          priorityClassName: low
          runtimeClassName: gvisor
          terminationGracePeriodSeconds: 10
          containers:
            - name: main
              image: busybox
              command:
                - sleep
                - "400"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: quiet
spec:
  backoffLimit: 1
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      activeDeadlineSeconds: 500
      containers:
        - name: one
          image: app
          command:
            - sleep
            - infinity
        - name: two
          image: app
          command:
            - sh
            - -c
            - sleep infinity
