# A selector of one's own has to be asked for.
#
# A hand-written selector that matches somebody else's pods lets two Jobs fight:
# one deletes what the other makes. Most who write one copied it from a
# Deployment and did not mean it. So batch/v1 refuses it, unless manualSelector
# says that it is meant. The API server added its own label to the selector, and
# now looks whether nothing else is in it (validateGeneratedSelector).

apply
apiVersion: batch/v1
kind: Job
metadata: {name: mine}
spec:
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
The Job "mine" is invalid: spec.selector: Invalid value: {"matchLabels":{"batch.kubernetes.io/controller-uid":"76bb37ba-c746-41ed-a601-b4875396e9e2","task":"convert"}}: `selector` not auto-generated

apply
apiVersion: batch/v1
kind: Job
metadata: {name: mine}
spec:
  manualSelector: true
  selector: {matchLabels: {task: convert}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/mine created

# manualSelector: true without a selector, and a selector that does not match the
# pods which the Job would make:

apply
apiVersion: batch/v1
kind: Job
metadata: {name: none}
spec:
  manualSelector: true
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
The Job "none" is invalid: 
* spec.selector: Required value
* spec.template.metadata.labels: Invalid value: {"task":"convert"}: `selector` does not match template `labels`

apply
apiVersion: batch/v1
kind: Job
metadata: {name: other}
spec:
  manualSelector: true
  selector: {matchLabels: {task: print}}
  template:
    metadata: {labels: {task: convert}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
The Job "other" is invalid: spec.template.metadata.labels: Invalid value: {"task":"convert"}: `selector` does not match template `labels`

# extensions/v1beta1 had the field the other way round: autoSelector, false if it
# is not given. So a selector needs no permission there,

apply
apiVersion: extensions/v1beta1
kind: Job
metadata: {name: old}
spec:
  selector: {matchLabels: {task: sort}}
  template:
    metadata: {labels: {task: sort}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/old created

# and it is the generated one that has to be asked for.

apply
apiVersion: extensions/v1beta1
kind: Job
metadata: {name: generated}
spec:
  autoSelector: true
  template:
    metadata: {labels: {task: sort}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/generated created

kubectl get jobs -o wide
----
NAME        STATUS    COMPLETIONS   DURATION   AGE   CONTAINERS   IMAGES         SELECTOR
generated   Running   0/1                      0s    main         busybox:1.36   batch.kubernetes.io/controller-uid=cd9f131d-91d6-42b9-af5b-960d5b0ba93a
mine        Running   0/1                      0s    main         busybox:1.36   task=convert
old         Running   0/1                      0s    main         busybox:1.36   task=sort
