# Parts of a Job's pod template can be changed while the Job is suspended.
#
# A queueing system such as Kueue keeps new Jobs suspended, and decides later
# where they run. Such a Job has no pods and no start time, so its deadline is not
# running yet (KEP-2232). You can change the template's labels, annotations,
# scheduling directives and container resources, but not its other fields
# (KEP-2926, KEP-5440; shouldAllowMutablePodTemplate in pkg/registry/batch/job).

do succeed after 30s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: queued}
spec:
  suspend: true
  activeDeadlineSeconds: 100
  completions: 2
  template:
    metadata: {labels: {team: a}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/queued created

run 10m events
----
0s: Suspended job/queued: Job suspended
10m0s: now

kubectl get jobs,pods
----
NAME               STATUS      COMPLETIONS   DURATION   AGE
job.batch/queued   Suspended   0/2                      10m

status job/queued
----
conditions:
- lastProbeTime: "2026-01-01T00:00:00Z"
  lastTransitionTime: "2026-01-01T00:00:00Z"
  message: Job suspended
  reason: JobSuspended
  status: "True"
  type: Suspended
ready: 0
terminating: 0
uncountedTerminatedPods: {}

why job/queued
----
0s: spec.suspend: the Job is suspended: no pod is created

# The template's node selector, labels and annotations can be changed.

edit job/queued
spec:
  template:
    metadata: {labels: {team: b}, annotations: {queue: night}}
    spec: {nodeSelector: {disk: fast}}
----
job.batch/queued edited

# These five fields can be changed whether or not the Job is suspended.

edit job/queued
spec: {parallelism: 2, backoffLimit: 1, activeDeadlineSeconds: 60, ttlSecondsAfterFinished: 3600, podReplacementPolicy: Failed}
----
job.batch/queued edited

# The fields in the next two edits are immutable. The first error is long because
# the API server prints the whole pod spec that it received.

edit job/queued
spec: {completions: 3, template: {spec: {terminationGracePeriodSeconds: 5}}}
----
The Job "queued" is invalid: 
* spec.completions: Invalid value: 3: field is immutable
* spec.template.spec: Invalid value: {"Volumes":null,"InitContainers":null,"Containers":[{"Name":"main","Image":"busybox:1.36","Command":null,"Args":null,"WorkingDir":"","Ports":null,"EnvFrom":null,"Env":null,"Resources":{"Limits":null,"Requests":null,"Claims":null},"ResizePolicy":null,"RestartPolicy":null,"RestartPolicyRules":null,"VolumeMounts":null,"VolumeDevices":null,"LivenessProbe":null,"ReadinessProbe":null,"StartupProbe":null,"Lifecycle":null,"TerminationMessagePath":"/dev/termination-log","TerminationMessagePolicy":"File","ImagePullPolicy":"IfNotPresent","SecurityContext":null,"Stdin":false,"StdinOnce":false,"TTY":false}],"EphemeralContainers":null,"RestartPolicy":"Never","TerminationGracePeriodSeconds":5,"ActiveDeadlineSeconds":null,"DNSPolicy":"ClusterFirst","NodeSelector":{"disk":"fast"},"ServiceAccountName":"","DeprecatedServiceAccount":"","AutomountServiceAccountToken":null,"NodeName":"","HostNetwork":false,"HostPID":false,"HostIPC":false,"ShareProcessNamespace":null,"SecurityContext":{"SELinuxOptions":null,"WindowsOptions":null,"RunAsUser":null,"RunAsGroup":null,"RunAsNonRoot":null,"SupplementalGroups":null,"SupplementalGroupsPolicy":null,"FSGroup":null,"Sysctls":null,"FSGroupChangePolicy":null,"SeccompProfile":null,"AppArmorProfile":null,"SELinuxChangePolicy":null},"ImagePullSecrets":null,"Hostname":"","Subdomain":"","Affinity":null,"SchedulerName":"default-scheduler","Tolerations":null,"HostAliases":null,"PriorityClassName":"","Priority":null,"DNSConfig":null,"ReadinessGates":null,"RuntimeClassName":null,"EnableServiceLinks":null,"PreemptionPolicy":null,"Overhead":null,"TopologySpreadConstraints":null,"SetHostnameAsFQDN":null,"OS":null,"HostUsers":null,"SchedulingGates":null,"ResourceClaims":null,"Resources":null,"HostnameOverride":null,"SchedulingGroup":null,"EvictionResponders":null}: field is immutable

edit job/queued
spec: {managedBy: example.com/queue, completionMode: Indexed, selector: {matchLabels: {team: b}}}
----
The Job "queued" is invalid: 
* spec.selector: Invalid value: {"matchLabels":{"batch.kubernetes.io/controller-uid":"96528acd-5ec4-4119-bc23-0852bb91e6fa","team":"b"}}: field is immutable
* spec.completionMode: Invalid value: "Indexed": field is immutable
* spec.managedBy: Invalid value: "example.com/queue": field is immutable

# When the Job is resumed, it gets a start time, and its deadline counts from
# then. The pods are scheduled despite their node selector, because jobsim ignores
# selectors on custom labels if no node declares labels.

edit job/queued
spec: {suspend: false}
----
job.batch/queued edited

run 10s events
----
10m0s: SuccessfulCreate job/queued: Created pod: queued-thgqs
10m0s: SuccessfulCreate job/queued: Created pod: queued-697vp
10m0s: Resumed job/queued: Job resumed
10m0s: Scheduled pod/queued-thgqs: Successfully assigned default/queued-thgqs to node-1
10m0s: Scheduled pod/queued-697vp: Successfully assigned default/queued-697vp to node-1
10m0s: Pulling pod/queued-thgqs: Pulling image "busybox:1.36"
10m0s: Pulled pod/queued-thgqs: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
10m0s: Created pod/queued-thgqs: Container created
10m0s: Started pod/queued-thgqs: Container started
10m0s: Pulling pod/queued-697vp: Pulling image "busybox:1.36"
10m0s: Pulled pod/queued-697vp: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
10m0s: Created pod/queued-697vp: Container created
10m0s: Started pod/queued-697vp: Container started
10m10s: now

show job/queued status.startTime status.conditions
----
status.startTime: 2026-01-01T00:10:00Z
status.conditions:
  - lastProbeTime: "2026-01-01T00:10:00Z"
    lastTransitionTime: "2026-01-01T00:10:00Z"
    message: Job resumed
    reason: JobResumed
    status: "False"
    type: Suspended

kubectl get pods --show-labels
----
NAME           READY   STATUS    RESTARTS   AGE   LABELS
queued-697vp   1/1     Running   0          10s   batch.kubernetes.io/controller-uid=96528acd-5ec4-4119-bc23-0852bb91e6fa,batch.kubernetes.io/job-name=queued,controller-uid=96528acd-5ec4-4119-bc23-0852bb91e6fa,job-name=queued,team=b
queued-thgqs   1/1     Running   0          10s   batch.kubernetes.io/controller-uid=96528acd-5ec4-4119-bc23-0852bb91e6fa,batch.kubernetes.io/job-name=queued,controller-uid=96528acd-5ec4-4119-bc23-0852bb91e6fa,job-name=queued,team=b

# The template of a running Job is immutable. After the Job is suspended again,
# the template stays immutable until the status has the Suspended condition and no
# active pods. The node selector edit below therefore fails at first, and succeeds
# 2s later.

edit job/queued
spec: {suspend: true}
----
job.batch/queued edited

edit job/queued
spec: {template: {spec: {nodeSelector: {disk: slow}}}}
----
The Job "queued" is invalid: spec.template: Invalid value: {"labels":{"batch.kubernetes.io/controller-uid":"96528acd-5ec4-4119-bc23-0852bb91e6fa","batch.kubernetes.io/job-name":"queued","controller-uid":"96528acd-5ec4-4119-bc23-0852bb91e6fa","job-name":"queued","team":"b"},"annotations":{"queue":"night"},"Spec":{"Volumes":null,"InitContainers":null,"Containers":[{"Name":"main","Image":"busybox:1.36","Command":null,"Args":null,"WorkingDir":"","Ports":null,"EnvFrom":null,"Env":null,"Resources":{"Limits":null,"Requests":null,"Claims":null},"ResizePolicy":null,"RestartPolicy":null,"RestartPolicyRules":null,"VolumeMounts":null,"VolumeDevices":null,"LivenessProbe":null,"ReadinessProbe":null,"StartupProbe":null,"Lifecycle":null,"TerminationMessagePath":"/dev/termination-log","TerminationMessagePolicy":"File","ImagePullPolicy":"IfNotPresent","SecurityContext":null,"Stdin":false,"StdinOnce":false,"TTY":false}],"EphemeralContainers":null,"RestartPolicy":"Never","TerminationGracePeriodSeconds":30,"ActiveDeadlineSeconds":null,"DNSPolicy":"ClusterFirst","NodeSelector":{"disk":"slow"},"ServiceAccountName":"","DeprecatedServiceAccount":"","AutomountServiceAccountToken":null,"NodeName":"","HostNetwork":false,"HostPID":false,"HostIPC":false,"ShareProcessNamespace":null,"SecurityContext":{"SELinuxOptions":null,"WindowsOptions":null,"RunAsUser":null,"RunAsGroup":null,"RunAsNonRoot":null,"SupplementalGroups":null,"SupplementalGroupsPolicy":null,"FSGroup":null,"Sysctls":null,"FSGroupChangePolicy":null,"SeccompProfile":null,"AppArmorProfile":null,"SELinuxChangePolicy":null},"ImagePullSecrets":null,"Hostname":"","Subdomain":"","Affinity":null,"SchedulerName":"default-scheduler","Tolerations":null,"HostAliases":null,"PriorityClassName":"","Priority":null,"DNSConfig":null,"ReadinessGates":null,"RuntimeClassName":null,"EnableServiceLinks":null,"PreemptionPolicy":null,"Overhead":null,"TopologySpreadConstraints":null,"SetHostnameAsFQDN":null,"OS":null,"HostUsers":null,"SchedulingGates":null,"ResourceClaims":null,"Resources":null,"HostnameOverride":null,"SchedulingGroup":null,"EvictionResponders":null}}: field is immutable

run 2s
----
10m12s: now

edit job/queued
spec: {template: {spec: {nodeSelector: {disk: slow}}}}
----
job.batch/queued edited

edit job/queued
spec: {suspend: false}
----
job.batch/queued edited

run
----
10m43s: now

kubectl get jobs,pods
----
----
NAME               STATUS     COMPLETIONS   DURATION   AGE
job.batch/queued   Complete   2/2           31s        10m

NAME               READY   STATUS      RESTARTS   AGE
pod/queued-h9lml   0/1     Completed   0          31s
pod/queued-xgmxg   0/1     Completed   0          31s
----
----

show pod/1 spec.nodeSelector
----
spec.nodeSelector:
  disk: slow
