# restartPolicy: never
#
# Values of fields are case-sensitive, and a Job allows only two of the three
# restart policies: a pod that is always restarted would never end. The API server
# refuses the Job as a whole and names the field, the value and what is allowed
# (validateJobSpec). A word that is no restart policy at all is refused twice: by
# the rules for pods and by those for Jobs. "Did you mean" is added by jobsim: the API
# server does not guess.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: never
      containers: [{name: pi, image: perl:5.34}]
----
The Job "pi" is invalid: 
* spec.template.spec.restartPolicy: Unsupported value: "never": supported values: "Always", "OnFailure", "Never"; did you mean Never?
* spec.template.spec.restartPolicy: Unsupported value: "never": supported values: "OnFailure", "Never"; did you mean Never?

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Always
      containers: [{name: pi, image: perl:5.34}]
----
The Job "pi" is invalid: spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"

# Leaving it out does not help: the default for pods is Always.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      containers: [{name: pi, image: perl:5.34}]
----
The Job "pi" is invalid: spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"

# Nothing was created.

kubectl get jobs
----
No resources found in default namespace.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: pi, image: perl:5.34}]
----
job.batch/pi created
