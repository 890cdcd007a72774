apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {initContainers: [{command: [sh, -c, "trap 'exit 0' TERM; ./proxy"], name: proxy, image: proxy, restartPolicy: Always}], restartPolicy: Never, containers: [{name: main, image: app}]}}}
