apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {backoffLimit: 2, template: {spec: {restartPolicy: OnFailure, containers: [{command: [echo, hi], name: main, image: app}]}}}
