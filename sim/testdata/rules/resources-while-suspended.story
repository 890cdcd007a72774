# A suspended Job's resource requests and limits can be changed.
#
# A queue controller can keep a Job suspended until there is capacity, and adjust
# its containers' resources before resuming it. This needs the feature gate
# MutablePodResourcesForSuspendedJobs, which is on by default.

do succeed after 1m

apply
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  suspend: true
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36, resources: {requests: {cpu: "8"}}}]
----
job.batch/train created

run 1m
----
1m0s: now

edit job/train
spec: {template: {spec: {containers: [{name: main, resources: {requests: {cpu: "2", memory: 1Gi}, limits: {cpu: "3"}}}]}}}
----
job.batch/train edited

edit job/train
spec: {suspend: false}
----
job.batch/train edited

run 10s
----
1m10s: now

kubectl get pods -o jsonpath='{.items[*].spec.containers[0].resources}'
----
{"limits":{"cpu":"3"},"requests":{"cpu":"2","memory":"1Gi"}}

# While the Job is running, its pod template is immutable.
edit job/train
spec: {template: {spec: {containers: [{name: main, resources: {requests: {cpu: "1"}}}]}}}
----
The Job "train" is invalid: spec.template: Invalid value: {"labels":{"batch.kubernetes.io/controller-uid":"1d6cf873-914b-4c41-b4f9-81a5643a6bd9","batch.kubernetes.io/job-name":"train","controller-uid":"1d6cf873-914b-4c41-b4f9-81a5643a6bd9","job-name":"train"},"Spec":{"Volumes":null,"InitContainers":null,"Containers":[{"Name":"main","Image":"busybox:1.36","Command":null,"Args":null,"WorkingDir":"","Ports":null,"EnvFrom":null,"Env":null,"Resources":{"Limits":{"cpu":"3"},"Requests":{"cpu":"1","memory":"1Gi"},"Claims":null},"ResizePolicy":null,"RestartPolicy":null,"RestartPolicyRules":null,"VolumeMounts":null,"VolumeDevices":null,"LivenessProbe":null,"ReadinessProbe":null,"StartupProbe":null,"Lifecycle":null,"TerminationMessagePath":"/dev/termination-log","TerminationMessagePolicy":"File","ImagePullPolicy":"IfNotPresent","SecurityContext":null,"Stdin":false,"StdinOnce":false,"TTY":false}],"EphemeralContainers":null,"RestartPolicy":"Never","TerminationGracePeriodSeconds":30,"ActiveDeadlineSeconds":null,"DNSPolicy":"ClusterFirst","NodeSelector":null,"ServiceAccountName":"","DeprecatedServiceAccount":"","AutomountServiceAccountToken":null,"NodeName":"","HostNetwork":false,"HostPID":false,"HostIPC":false,"ShareProcessNamespace":null,"SecurityContext":{"SELinuxOptions":null,"WindowsOptions":null,"RunAsUser":null,"RunAsGroup":null,"RunAsNonRoot":null,"SupplementalGroups":null,"SupplementalGroupsPolicy":null,"FSGroup":null,"Sysctls":null,"FSGroupChangePolicy":null,"SeccompProfile":null,"AppArmorProfile":null,"SELinuxChangePolicy":null},"ImagePullSecrets":null,"Hostname":"","Subdomain":"","Affinity":null,"SchedulerName":"default-scheduler","Tolerations":null,"HostAliases":null,"PriorityClassName":"","Priority":null,"DNSConfig":null,"ReadinessGates":null,"RuntimeClassName":null,"EnableServiceLinks":null,"PreemptionPolicy":null,"Overhead":null,"TopologySpreadConstraints":null,"SetHostnameAsFQDN":null,"OS":null,"HostUsers":null,"SchedulingGates":null,"ResourceClaims":null,"Resources":null,"HostnameOverride":null,"SchedulingGroup":null,"EvictionResponders":null}}: field is immutable

# Suspend the Job again. The same edit succeeds once the status shows that the Job
# is suspended and has no active pods (shouldAllowMutablePodTemplate).
edit job/train
spec: {suspend: true}
----
job.batch/train edited

run 1m
----
2m10s: now

edit job/train
spec: {template: {spec: {containers: [{name: main, resources: {requests: {cpu: "1"}}}]}}}
----
job.batch/train edited

edit job/train
spec: {suspend: false}
----
job.batch/train edited

run 10s
----
2m20s: now

kubectl get pods -o jsonpath='{.items[*].spec.containers[0].resources}'
----
{"limits":{"cpu":"3"},"requests":{"cpu":"1","memory":"1Gi"}}
