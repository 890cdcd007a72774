apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [143]}}]}, template: {spec: {restartPolicy: Never, containers: [{command: [sh, -c, "trap 'exit 0' TERM; ./work"], name: main, image: app}]}}}
