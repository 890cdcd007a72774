apiVersion: batch/v1
kind: Job
metadata: {name: backup, annotations: {jobsim.dev/run-time: 50m}}
spec: {activeDeadlineSeconds: 3600, template: {spec: {initContainers: [{name: dump, image: db}], restartPolicy: Never, containers: [{name: main, image: app}]}}}
