apiVersion: batch/v1
kind: Job
metadata: {name: backup-check}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
