# A Job's restartPolicy must be exactly "Never" or "OnFailure".
#
# The value is case-sensitive, so the API server rejects a Job with "never". The
# error names the field, the value and the supported values (validateJobSpec).
# There are two errors, because the value fails the validation of both pods and
# Jobs. The hint "did you mean" comes from jobsim; a real API server does not
# print it.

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

# "Always" is valid for a pod but not for a Job, because the pod would never
# finish.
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

# A Job without a restartPolicy is rejected too, because the default is Always.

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

# None of these Jobs was created. With "Never", the Job is accepted.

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
