apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec: {schedule: "10 * * * *", concurrencyPolicy: Forbid, jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}
