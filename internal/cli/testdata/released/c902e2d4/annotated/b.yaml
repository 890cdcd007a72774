apiVersion: batch/v1
kind: Job
metadata: {name: b, annotations: {jobsim.dev/run-time: 50m}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
