package api

import (
	"strings"
	"testing"

	"k8s.io/kubernetes/pkg/capabilities"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func init() { capabilities.Initialize(capabilities.Capabilities{AllowPrivileged: true}) }

// TestExtraFields compares the defaults and validation of the fields that the simulation does not act on. It
// does not compare warnings, because jobsim does not implement the API server's warnings for these fields.
func TestExtraFields(t *testing.T) {
	meta := object{"name": "pi", "namespace": "default", "uid": "u-1", "labels": object{"app": "pi"}}
	quiet := func(a answer) answer { a.warnings = nil; return a }
	t.Run("Job", func(t *testing.T) {
		compareAll(t, func(r *random) request {
			spec := r.object(extraPodFields)
			if r.percent(10) {
				spec["volumes"] = []any{object{"name": "a", "ephemeral": ephemeralVolume(r)}}
			}
			drawn := object{"metadata": meta, "spec": object{"template": object{"spec": spec}}}
			raw := marshal(drawn)
			return request{drawn: drawn, real: func() answer { return quiet(realCreate(raw)) }, ours: func() answer {
				j := read[job.Job](raw)
				j.SetDefaults()
				j.PrepareForCreate()
				return answer{object: commonJob(j), errs: said(job.Validate(j))}
			}}
		})
	})
	t.Run("Pod", func(t *testing.T) {
		compareAll(t, func(r *random) request {
			spec := r.object(extraPodFields)
			spec["serviceAccountName"] = "default" // as admission sets it; a token volume needs one
			drawn := object{"metadata": meta, "spec": spec}
			raw := marshal(drawn)
			return request{drawn: drawn, real: func() answer { return quiet(realPod(raw)) }, ours: func() answer {
				p := read[pod.Pod](raw)
				p.SetDefaults()
				p.PrepareForCreate()
				return answer{object: commonPod(p), errs: said(pod.Validate(p))}
			}}
		})
	})
}

var (
	objectName = either(of("a", "b.c"), of("", "A", "a-", "a_b", "${X}", letters(254)))
	volumeName = either(of("a", "b"), of("", "A", "a.b", "c"))
	filePath   = either(of("a", "b/c"), of("", "/a", "../a", "..a", "a/..", ".."))
	fileMode   = either(of(0, 0o644, 0o777), of(-1, 777))
	userID     = either(of(0, 1000), of(-1, 2147483648))
	portNumber = either(of(80, 8080), of(0, -1, 65536))
	address    = either(of("10.0.0.1", "2001:db8::1", "::"), of("", "host", "010.0.0.1", "1.2.3", "::ffff:1.2.3.4", "fe80::1%eth0", "1.2.3.256", "10.0.0.0/8"))
)

func few(fields ...drawn) func(*random) any { return list(2, 4, nested(fields)) }

func one(fields ...drawn) func(*random) any { return nested(fields) }

var extraPodFields = []drawn{
	{"restartPolicy", 100, of("Never")},
	{"containers", 100, func(r *random) any { return []any{extraContainer(r, "main"), extraContainer(r, "other")} }},
	{"initContainers", 20, func(r *random) any { return []any{extraContainer(r, "init")} }},
	{"volumes", 60, list(3, 4, nested(volumeFields))},
	{"serviceAccountName", 10, objectName},
	{"serviceAccount", 5, objectName},
	{"imagePullSecrets", 5, few(drawn{"name", 90, objectName})},
	{"hostNetwork", 15, boolean},
	{"hostPID", 10, boolean},
	{"hostIPC", 20, boolean},
	{"hostUsers", 10, boolean},
	{"shareProcessNamespace", 10, boolean},
	{"subdomain", 5, objectName},
	{"setHostnameAsFQDN", 10, boolean},
	{"hostnameOverride", 5, objectName},
	{"runtimeClassName", 5, objectName},
	{"preemptionPolicy", 5, either(of("Never"), of("", "never"))},
	{"dnsPolicy", 15, either(of("Default", "None", "ClusterFirst"), of("", "default", "<"))},
	{"dnsConfig", 15, one(
		drawn{"nameservers", 70, list(2, 4, address)},
		drawn{"searches", 50, list(2, 33, either(of("a.b", ".", "a.", "_a.b"), of("", "A", "a..b", letters(254), letters(100))))},
		drawn{"options", 30, few(drawn{"name", 80, of("ndots", "")}, drawn{"value", 50, of("2")})},
	)},
	{"hostAliases", 10, few(drawn{"ip", 95, address}, drawn{"hostnames", 80, list(2, 3, objectName)})},
	{"securityContext", 20, one(
		drawn{"runAsUser", 30, userID}, drawn{"runAsGroup", 30, userID}, drawn{"fsGroup", 30, userID}, drawn{"supplementalGroups", 20, list(2, 3, userID)},
		drawn{"fsGroupChangePolicy", 20, either(of("Always", "OnRootMismatch"), of("", "always"))},
		drawn{"supplementalGroupsPolicy", 20, either(of("Merge", "Strict"), of("", "merge"))},
		drawn{"seLinuxChangePolicy", 20, either(of("Recursive", "MountOption"), of("", "x"))},
		drawn{"seccompProfile", 30, profile}, drawn{"appArmorProfile", 30, profile},
		drawn{"sysctls", 20, few(drawn{"name", 95, either(of("net.core.somaxconn", "vm/x", "kernel.shmmax", "kernel/sem", "fs.mqueue.x"), of("", "A", "a..b"))}, drawn{"value", 90, of("1")})},
	)},
	{"topologySpreadConstraints", 15, few(
		drawn{"maxSkew", 95, either(of(1), of(0, -1))},
		drawn{"topologyKey", 95, either(of("zone", "node"), of("", "a b"))},
		drawn{"whenUnsatisfiable", 95, either(of("DoNotSchedule", "ScheduleAnyway"), of("", "Never"))},
		drawn{"minDomains", 20, either(of(2), of(0))},
		drawn{"nodeAffinityPolicy", 20, either(of("Honor"), of("", "honor"))},
		drawn{"nodeTaintsPolicy", 20, either(of("Ignore"), of("", "<"))},
		drawn{"labelSelector", 70, of(object{}, object{"matchLabels": object{"app": "pi"}}, object{"matchLabels": object{"a b": "c"}})},
		drawn{"matchLabelKeys", 30, list(2, 3, either(of("app", "x"), of("", "a b")))},
	)},
}

var profile = one(
	drawn{"type", 95, either(of("RuntimeDefault", "Localhost", "Unconfined"), of("", "runtime/default"))},
	drawn{"localhostProfile", 40, either(of("a"), of("", " a", "/a", "../a", strings.Repeat("a", 4096)))},
)

func extraContainer(r *random, name string) object {
	c := r.object(extraContainerFields)
	c["name"], c["image"] = name, "x:1"
	return c
}

var extraContainerFields = []drawn{
	{"terminationMessagePolicy", 10, either(of("File", "FallbackToLogsOnError"), of("", "Logs"))},
	{"ports", 20, few(
		drawn{"name", 50, either(of("http", "b"), of("", "HTTP", "80", "a--b", letters(16)))},
		drawn{"containerPort", 95, portNumber}, drawn{"hostPort", 30, portNumber}, drawn{"hostIP", 10, of("0.0.0.0")},
		drawn{"protocol", 30, either(of("UDP", "TCP"), of("", "tcp"))},
	)},
	{"env", 20, few(drawn{"name", 100, of("A")}, drawn{"value", 10, of("v")}, drawn{"valueFrom", 90, one(
		drawn{"secretKeyRef", 40, keyRef}, drawn{"configMapKeyRef", 30, keyRef}, drawn{"resourceFieldRef", 30, resourceRef}, drawn{"fieldRef", 10, fieldRef},
		drawn{"fileKeyRef", 20, one(drawn{"volumeName", 90, volumeName}, drawn{"path", 90, filePath}, drawn{"key", 90, either(of("K"), of("", "a=b"))})},
	)})},
	{"envFrom", 15, few(
		drawn{"prefix", 20, either(of("P_"), of("a=b"))},
		drawn{"configMapRef", 50, one(drawn{"name", 90, objectName})}, drawn{"secretRef", 50, one(drawn{"name", 90, objectName})},
	)},
	{"volumeMounts", 30, few(
		drawn{"name", 95, volumeName}, drawn{"mountPath", 95, either(of("/a", "/b", "c"), of(""))}, drawn{"readOnly", 30, boolean},
		drawn{"subPath", 20, filePath}, drawn{"subPathExpr", 20, filePath},
		drawn{"mountPropagation", 15, either(of("None", "HostToContainer", "Bidirectional"), of("", "none"))},
		drawn{"recursiveReadOnly", 15, either(of("Disabled", "Enabled", "IfPossible"), of("", "true"))},
	)},
	{"volumeDevices", 10, few(drawn{"name", 95, volumeName}, drawn{"devicePath", 95, either(of("/a", "/dev/x"), of("", "/a/../b"))})},
	{"securityContext", 20, one(
		drawn{"runAsUser", 30, userID}, drawn{"runAsGroup", 30, userID}, drawn{"privileged", 40, boolean}, drawn{"allowPrivilegeEscalation", 40, boolean},
		drawn{"capabilities", 30, one(drawn{"add", 70, of([]any{"CAP_SYS_ADMIN"}, []any{"NET_ADMIN"})}, drawn{"drop", 50, of([]any{"ALL"})})},
		drawn{"procMount", 15, either(of("Default", "Unmasked"), of("", "default"))},
		drawn{"seccompProfile", 30, profile}, drawn{"appArmorProfile", 30, profile},
	)},
	{"lifecycle", 10, one(drawn{"postStart", 60, hook}, drawn{"preStop", 60, hook})},
}

var (
	keyRef   = one(drawn{"name", 90, objectName}, drawn{"key", 90, either(of("k", "a.B_c"), of("", "a/b", ".", "..", "..a", letters(254)))})
	fieldRef = one(drawn{"fieldPath", 95, of("metadata.name", "metadata.labels", "metadata.labels['a']", "spec.nodeName", "spec.host", "x", "")})

	resourceRef = one(
		drawn{"containerName", 70, of("main")},
		drawn{"resource", 95, either(of("limits.cpu", "requests.memory", "limits.ephemeral-storage", "limits.hugepages-2Mi"), of("", "cpu", "limits.gpu"))},
		drawn{"divisor", 50, of("1", "1m", "1Mi", "0", "2", "1000m", "1024Ki")},
	)
	hook = one(
		drawn{"exec", 40, one(drawn{"command", 80, of([]any{"ls"})})},
		drawn{"httpGet", 30, one(drawn{"port", 90, portNumber}, drawn{"scheme", 30, of("HTTPS", "http")})},
		drawn{"tcpSocket", 15, one(drawn{"port", 90, of(80, "http", "a b")})},
		drawn{"sleep", 30, one(drawn{"seconds", 90, of(1, 31, -1)})},
	)
	items = few(drawn{"key", 90, of("k")}, drawn{"path", 90, filePath}, drawn{"mode", 30, fileMode})
	files = few(drawn{"path", 90, filePath}, drawn{"fieldRef", 70, fieldRef}, drawn{"resourceFieldRef", 30, resourceRef}, drawn{"mode", 30, fileMode})
	keys  = one(drawn{"name", 90, objectName}, drawn{"items", 60, items})
)

var volumeFields = []drawn{
	{"name", 95, volumeName},
	{"emptyDir", 8, one(drawn{"sizeLimit", 50, of("1Gi", "-1")}, drawn{"medium", 30, of("Memory")})},
	{"hostPath", 8, one(drawn{"path", 90, filePath}, drawn{"type", 50, either(of("", "Directory"), of("directory"))})},
	{"secret", 8, one(drawn{"secretName", 90, objectName}, drawn{"defaultMode", 40, fileMode}, drawn{"items", 40, items})},
	{"configMap", 8, one(drawn{"name", 90, objectName}, drawn{"defaultMode", 40, fileMode}, drawn{"items", 40, items})},
	{"persistentVolumeClaim", 8, one(drawn{"claimName", 90, objectName})},
	{"nfs", 4, one(drawn{"server", 80, of("s")}, drawn{"path", 80, filePath})},
	{"downwardAPI", 8, one(drawn{"items", 90, files}, drawn{"defaultMode", 40, fileMode})},
	{"projected", 12, one(drawn{"defaultMode", 40, fileMode}, drawn{"sources", 90, few(
		drawn{"secret", 35, keys}, drawn{"configMap", 35, keys}, drawn{"downwardAPI", 25, one(drawn{"items", 90, files})},
		drawn{"serviceAccountToken", 25, one(drawn{"path", 90, filePath}, drawn{"expirationSeconds", 50, of(599, 600, 1<<32+1)})},
	)})},
	{"csi", 5, one(drawn{"driver", 90, objectName}, drawn{"nodePublishSecretRef", 40, one(drawn{"name", 80, objectName})})},
	{"image", 4, one(drawn{"reference", 80, of("x", "x:1")}, drawn{"pullPolicy", 40, of("Never", "never")})},
	{"gcePersistentDisk", 2, one(drawn{"pdName", 60, of("d")})},
	{"awsElasticBlockStore", 2, one(drawn{"volumeID", 60, of("d")})},
	{"azureFile", 2, one(drawn{"secretName", 60, of("s")}, drawn{"shareName", 60, of("s")})},
	{"cephfs", 2, one(drawn{"monitors", 60, of([]any{"m"})})},
	{"gitRepo", 2, one(drawn{"repository", 60, of("r")})},
}

// ephemeralVolume is used only in Jobs, because for a Pod the API server also validates the claim's name.
var ephemeralVolume = one(drawn{"volumeClaimTemplate", 90, one(
	drawn{"metadata", 20, of(object{"name": "c"}, object{"labels": object{"a b": "c"}}, object{"labels": object{"a": "c"}})},
	drawn{"spec", 95, one(
		drawn{"accessModes", 90, list(2, 3, either(of("ReadWriteOnce", "ReadWriteOncePod"), of("RWO")))},
		drawn{"resources", 90, one(drawn{"requests", 90, one(drawn{"storage", 90, either(of("1Gi"), of("0", "-1"))})})},
		drawn{"storageClassName", 40, objectName}, drawn{"volumeMode", 30, either(of("Block"), of("", "block"))},
	)},
)})
