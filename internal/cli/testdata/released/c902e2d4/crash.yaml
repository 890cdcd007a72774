apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {backoffLimit: 10, template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: app}]}}}
