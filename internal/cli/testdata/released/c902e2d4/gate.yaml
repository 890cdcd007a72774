apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {restartPolicy: Never, containers: [{command: [sh, -c, "trap 'exit 0' TERM; sleep 20; sleep 20"], name: main, image: app}]}}}
