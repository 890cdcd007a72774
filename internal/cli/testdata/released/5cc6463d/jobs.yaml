apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  backoffLimit: 20
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: example/app}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: outage}
spec:
  backoffLimit: 20
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: example/app}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: nostart}
spec:
  backoffLimit: 20
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: example/app}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: rejected}
spec:
  backoffLimit: 20
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: example/app}]
