# A Job may have a custom selector only if it sets manualSelector: true.
#
# A custom selector can match unrelated pods, which the Job may then adopt and
# delete. Such a selector is often copied from a Deployment by mistake, so
# batch/v1 requires an explicit opt-in. Without manualSelector, the API server
# adds its generated label to the selector, and rejects the Job because the
# selector also has a custom label (validateGeneratedSelector).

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

# With manualSelector: true, the same Job is accepted.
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

# The next two Jobs are invalid. The first sets manualSelector but has no
# selector. The second has a selector that does not match its pod template.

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

# extensions/v1beta1 had the opposite field, autoSelector, which defaults to
# false. A custom selector needs no opt-in in that API version.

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

# To get a generated selector, an extensions/v1beta1 Job must set autoSelector:
# true.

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
