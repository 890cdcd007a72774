# kubectl's --dry-run flag previews a command without storing anything.
#
# With --dry-run=client -o yaml, kubectl prints the object that it would send,
# which is a quick way to write a manifest. In a story, the word "kubectl" is
# optional, except before "run".

create job pi --image=perl:5 --dry-run=client -o yaml -- perl -e 1
----
apiVersion: batch/v1
kind: Job
metadata:
  name: pi
spec:
  template:
    metadata: {}
    spec:
      containers:
      - command:
        - perl
        - -e
        - "1"
        image: perl:5
        name: pi
        resources: {}
      restartPolicy: Never
status: {}

create cronjob tick --image=busybox:1 --schedule='*/5 * * * *' --dry-run=client -o yaml
----
apiVersion: batch/v1
kind: CronJob
metadata:
  name: tick
spec:
  jobTemplate:
    metadata:
      name: tick
    spec:
      template:
        metadata: {}
        spec:
          containers:
          - image: busybox:1
            name: tick
            resources: {}
          restartPolicy: OnFailure
  schedule: '*/5 * * * *'
status: {}

kubectl run x --image=busybox:1 --restart=Never --dry-run=client -o yaml
----
apiVersion: v1
kind: Pod
metadata:
  labels:
    run: x
  name: x
spec:
  containers:
  - image: busybox:1
    name: x
    resources: {}
  restartPolicy: Never
status: {}

# With --dry-run=server, the API server sets defaults and validates the Job, but
# does not store it.
create job pi --image=perl:5 --dry-run=server
----
job.batch/pi created (server dry run)

create job pi --image=perl:5 --dry-run=server -o yaml
----
apiVersion: batch/v1
kind: Job
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  labels:
    batch.kubernetes.io/controller-uid: d8bb249f-be6b-4ba3-adbe-2d132f2d016b
    batch.kubernetes.io/job-name: pi
    controller-uid: d8bb249f-be6b-4ba3-adbe-2d132f2d016b
    job-name: pi
  name: pi
  namespace: default
  uid: d8bb249f-be6b-4ba3-adbe-2d132f2d016b
spec:
  backoffLimit: 6
  completionMode: NonIndexed
  completions: 1
  manualSelector: false
  parallelism: 1
  podReplacementPolicy: TerminatingOrFailed
  selector:
    matchLabels:
      batch.kubernetes.io/controller-uid: d8bb249f-be6b-4ba3-adbe-2d132f2d016b
  suspend: false
  template:
    metadata:
      labels:
        batch.kubernetes.io/controller-uid: d8bb249f-be6b-4ba3-adbe-2d132f2d016b
        batch.kubernetes.io/job-name: pi
        controller-uid: d8bb249f-be6b-4ba3-adbe-2d132f2d016b
        job-name: pi
    spec:
      containers:
      - image: perl:5
        imagePullPolicy: IfNotPresent
        name: pi
      restartPolicy: Never
      terminationGracePeriodSeconds: 30

get jobs
----
No resources found in default namespace.

# Now create the Job. Only a server dry run detects a name that is taken, or a
# change to an immutable field.
create job pi --image=perl:5
----
job.batch/pi created

create job pi --image=perl:5 --dry-run=server
----
error: failed to create job: jobs.batch "pi" already exists

create job pi --image=perl:5 --dry-run=client
----
job.batch/pi created (dry run)

patch job pi -p '{"spec":{"backoffLimit":2}}' --dry-run=server -o jsonpath='{.spec.backoffLimit}{"\n"}'
----
2

patch job pi -p '{"spec":{"completions":2}}' --dry-run=server
----
The Job "pi" is invalid: spec.completions: Invalid value: 2: field is immutable

patch job pi -p '{"spec":{"completions":2}}' --dry-run=client
----
job.batch/pi patched (dry run)

get job pi -o jsonpath='{.spec.backoffLimit}{"\n"}'
----
6

# apply and delete also support both kinds of dry run.
kubectl apply -f - --dry-run=server
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec: {parallelism: 3, template: {spec: {restartPolicy: Never, containers: [{name: pi, image: "perl:5"}]}}}
----
Warning: resource jobs/pi is missing the kubectl.kubernetes.io/last-applied-configuration annotation which is required by kubectl apply. kubectl apply should only be used on resources created declaratively by either kubectl create --save-config or kubectl apply. The missing annotation will be patched automatically.
job.batch/pi configured (server dry run)

kubectl apply -f - --dry-run=client -o yaml
apiVersion: batch/v1
kind: Job
metadata: {name: e}
spec: {parallelism: 3, template: {spec: {restartPolicy: Never, containers: [{name: pi, image: "perl:5"}]}}}
----
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: |
      {"apiVersion":"batch/v1","kind":"Job","metadata":{"annotations":{},"name":"e","namespace":"default"},"spec":{"parallelism":3,"template":{"spec":{"containers":[{"image":"perl:5","name":"pi"}],"restartPolicy":"Never"}}}}
  name: e
  namespace: default
spec:
  parallelism: 3
  template:
    spec:
      containers:
      - image: perl:5
        name: pi
      restartPolicy: Never

delete job pi --dry-run=client
----
job.batch "pi" deleted from default namespace (dry run)

delete job pi --dry-run=server
----
job.batch "pi" deleted from default namespace (server dry run)

# kubectl reports invalid and deprecated uses of its flags.
create job pi --image=perl:5 --dry-run=maybe
----
error: Invalid dry-run value (maybe). Must be "none", "server", or "client".

create job pi --image=perl:5 --dry-run
----
Warning: --dry-run is deprecated and can be replaced with --dry-run=client.
job.batch/pi created (dry run)

create job x --image=perl:5 -o wide
----
error: unable to match a printer suitable for the output format "wide", allowed formats are: go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,kyaml,name,template,templatefile,yaml
