# jobsim runs a Job manifest that was written for Kubernetes 1.1.
#
# Jobs arrived in Kubernetes 1.1, in late 2015, in the API group
# extensions/v1beta1. Like examples from that time, this manifest is in JSON, and
# labels both the Job and its pod template. The template needed labels because the
# Job's selector defaulted to them (SetDefaults_Job in extensions/v1beta1).
#
# Kubernetes 1.6 removed Jobs from that API group (kubernetes/kubernetes#38614).
# jobsim still accepts the manifest, and converts it to a batch/v1 Job.

do succeed after 8s saying "all endpoints healthy"

apply
{
  "apiVersion": "extensions/v1beta1",
  "kind": "Job",
  "metadata": {
    "name": "healthchecker",
    "labels": {"app": "healthchecker"}
  },
  "spec": {
    "template": {
      "metadata": {
        "labels": {"app": "healthchecker"}
      },
      "spec": {
        "restartPolicy": "Never",
        "containers": [
          {
            "name": "checker",
            "image": "example.com/healthchecker:1.0",
            "env": [
              {"name": "TARGET", "value": "http://frontend"},
              {"name": "TIMEOUT_SECONDS", "value": "8"}
            ]
          }
        ]
      }
    }
  }
}
----
job.batch/healthchecker created

# The Job runs one pod and completes.

run events
----
0s: SuccessfulCreate job/healthchecker: Created pod: healthchecker-klrqn
0s: Scheduled pod/healthchecker-klrqn: Successfully assigned default/healthchecker-klrqn to node-1
0s: Pulling pod/healthchecker-klrqn: Pulling image "example.com/healthchecker:1.0"
0s: Pulled pod/healthchecker-klrqn: Successfully pulled image "example.com/healthchecker:1.0" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/healthchecker-klrqn: Container created
0s: Started pod/healthchecker-klrqn: Container started
9s: Completed job/healthchecker: Job completed
9s: now

kubectl get jobs,pods -l app=healthchecker
----
----
NAME                      STATUS     COMPLETIONS   DURATION   AGE
job.batch/healthchecker   Complete   1/1           9s         9s

NAME                      READY   STATUS      RESTARTS   AGE
pod/healthchecker-klrqn   0/1     Completed   0          9s
----
----

kubectl logs job/healthchecker
----
all endpoints healthy

# No selector was generated, so the Job selects its pods by the template's labels.
# batch/v1 calls this manualSelector (Convert_v1beta1_JobSpec_To_batch_JobSpec).
# The omitted fields get today's defaults. These include a backoffLimit of 6,
# although the first releases had no such limit.

kubectl describe job healthchecker
----
Name:             healthchecker
Namespace:        default
Selector:         app=healthchecker
Labels:           app=healthchecker
Annotations:      <none>
Parallelism:      1
Completions:      1
Completion Mode:  NonIndexed
Suspend:          false
Backoff Limit:    6
Start Time:       Thu, 01 Jan 2026 00:00:00 +0000
Completed At:     Thu, 01 Jan 2026 00:00:09 +0000
Duration:         9s
Pods Statuses:    0 Active (0 Ready) / 1 Succeeded / 0 Failed
Pod Template:
  Labels:  app=healthchecker
  Containers:
   checker:
    Image:      example.com/healthchecker:1.0
    Port:       <none>
    Host Port:  <none>
    Environment:
      TARGET:           http://frontend
      TIMEOUT_SECONDS:  8
    Mounts:             <none>
  Volumes:              <none>
  Node-Selectors:       <none>
  Tolerations:          <none>
Events:
  Type    Reason            Age   From            Message
  ----    ------            ----  ----            -------
  Normal  SuccessfulCreate  9s    job-controller  Created pod: healthchecker-klrqn
  Normal  Completed         0s    job-controller  Job completed
