apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [75]}}]}, template: {spec: {restartPolicy: Never, containers: [{command: [sh, -c, "trap 'exit 75' TERM; sleep 60; sleep infinity & wait"], name: main, image: app}]}}}
