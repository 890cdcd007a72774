# What a manifest names is found again with -f.

cluster names=numbered
do succeed after 5s

apply -f job.yaml
----
job.batch/pi created

get -f job.yaml
----
NAME   STATUS    COMPLETIONS   DURATION   AGE
pi     Running   0/1                      0s

get -f job.yaml -o name
----
job.batch/pi

get -f job.yaml -l app=none
----
No resources found in default namespace.

wait -f job.yaml --for=condition=complete
----
job.batch/pi condition met

patch -f job.yaml -p '{"metadata": {"labels": {"app": "pi"}}}'
----
job.batch/pi patched

get -f job.yaml -L app
----
NAME   STATUS     COMPLETIONS   DURATION   AGE   APP
pi     Complete   1/1           6s         6s    pi

scale -f job.yaml --replicas=2
----
Error from server (NotFound): the server could not find the requested resource; to scale a Job, change its parallelism: kubectl patch job/pi -p '{"spec":{"parallelism":2}}'

# Standard input is a list, also with one object.

get -o jsonpath={.kind} -f job.yaml
----
Job

get -o jsonpath={.kind} -f -
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: perl:5.34}]}}}
----
List

# A file takes the place of the arguments.

get jobs -f job.yaml
----
error: when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well

get job/pi -f job.yaml
----
error: resource/name arguments cannot be provided when a path is specified

delete -f job.yaml
----
job.batch "pi" deleted from default namespace

describe -f job.yaml
----
Error from server (NotFound): jobs.batch "pi" not found

# With generateName there is nothing to find.

get -f -
apiVersion: batch/v1
kind: Job
metadata: {generateName: pi-}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: perl:5.34}]}}}
----
error: resource name may not be empty

# A CronJob may come from a command line.

create cronjob tick --image=busybox --schedule='* * * * *' -- date
----
cronjob.batch/tick created

run 70s
----
1m16s: now

get cronjobs,jobs
----
----
NAME                 SCHEDULE    TIMEZONE   SUSPEND   ACTIVE   LAST SCHEDULE   AGE
cronjob.batch/tick   * * * * *   <none>     False     0        16s             70s

NAME                      STATUS     COMPLETIONS   DURATION   AGE
job.batch/tick-29453761   Complete   1/1           6s         16s
----
----

show cronjob/tick spec.jobTemplate.spec.template.spec
----
spec.jobTemplate.spec.template.spec:
  containers:
  - command:
    - date
    image: busybox
    imagePullPolicy: Always
    name: tick
  restartPolicy: OnFailure
  terminationGracePeriodSeconds: 30

create cronjob tick --image=busybox
----
error: required flag(s) "schedule" not set

# What the API server refuses is said in one line.

create cronjob k2 --image=busybox --schedule='TZ=UTC */5 * * * *'
----
error: failed to create cronjob: CronJob.batch "k2" is invalid: spec.schedule: Invalid value: "TZ=UTC */5 * * * *": cannot use TZ or CRON_TZ in schedule, use timeZone field instead

create cronjob k3 --image=busybox --schedule=often --restart=Always
----
error: failed to create cronjob: CronJob.batch "k3" is invalid: [spec.schedule: Invalid value: "often": expected exactly 5 fields, found 1: [often], spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"]

create cronjob tick --image=busybox --schedule='* * * * *'
----
error: failed to create cronjob: cronjobs.batch "tick" already exists

create secret generic s
----
error: kubectl create is simulated for -f FILE, a job and a cronjob: create job NAME --image=IMAGE [-- COMMAND], create job NAME --from=cronjob/NAME, or create cronjob NAME --image=IMAGE --schedule=SCHEDULE [-- COMMAND]

# Flags that kubectl has and jobsim does not are refused as such, by their letters too.

apply -k .
----
error: the flag --kustomize is not simulated: kubectl kustomize prints the manifest, which -f reads
See 'kubectl apply --help' for usage.

get pods -v=6
----
error: the flag --v is not simulated: there are no requests to log
See 'kubectl get --help' for usage.

events -o json
----
error: the flag --output is not simulated
See 'kubectl events --help' for usage.

get -f https://k8s.io/examples/controllers/job.yaml
----
https://k8s.io/examples/controllers/job.yaml: jobsim does not download URLs: save the manifest to a file, or pipe it in, as in: curl -L URL | jobsim run -f -
