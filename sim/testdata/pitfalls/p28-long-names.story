# A CronJob's name can have at most 52 characters.
#
# The name of each Job consists of the CronJob's name, a dash, and the scheduled
# time in minutes since 1970. It must fit in a label value of 63 characters. The
# API server reserves 11 characters for the suffix, and rejects a CronJob whose
# name is too long for that (kubernetes/kubernetes#50850).

do succeed after 5s

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: a-name-of-fifty-three-characters-is-one-too-many-for1}
spec:
  schedule: "0 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
The CronJob "a-name-of-fifty-three-characters-is-one-too-many-for1" is invalid: metadata.name: Invalid value: "a-name-of-fifty-three-characters-is-one-too-many-for1": must be no more than 52 characters

apply
apiVersion: batch/v1
kind: CronJob
metadata: {name: a-name-of-fifty-two-characters-is-just-short-enough1}
spec:
  schedule: "0 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.36"}]
----
cronjob.batch/a-name-of-fifty-two-characters-is-just-short-enough1 created

run 61m
----
1h1m0s: now

kubectl get jobs
----
NAME                                                            STATUS     COMPLETIONS   DURATION   AGE
a-name-of-fifty-two-characters-is-just-short-enough1-29453820   Complete   1/1           6s         60s
