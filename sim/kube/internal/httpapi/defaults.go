package httpapi

import (
	"cmp"
	"net/netip"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// ProtectionFinalizers are the finalizers that new claims and volumes get (upstream: the admission
// plugin StorageObjectInUseProtection).
var ProtectionFinalizers = map[schema.GroupVersionResource]string{
	{Version: "v1", Resource: "persistentvolumeclaims"}: "kubernetes.io/pvc-protection",
	{Version: "v1", Resource: "persistentvolumes"}:      "kubernetes.io/pv-protection",
}

// defaultBuiltin sets the defaults that clients depend on for built-in kinds such as Services and Deployments. The
// simulation sets the defaults of Jobs, CronJobs and Pods.
func (r *request) defaultBuiltin(o objects.Object) {
	r.addProtectionFinalizer(o)
	switch o := o.(type) {
	case *corev1.Secret:
		o.Type = cmp.Or(o.Type, corev1.SecretTypeOpaque)
	case *corev1.Namespace:
		setDefault(&o.Status.Phase, corev1.NamespaceActive)
	case *corev1.Node:
		if o.Status.Allocatable == nil {
			o.Status.Allocatable = o.Status.Capacity.DeepCopy()
		}
	case *corev1.PersistentVolumeClaim:
		setDefault(&o.Status.Phase, corev1.ClaimPending)
		setDefault(&o.Spec.VolumeMode, new(corev1.PersistentVolumeFilesystem))
	case *corev1.Service:
		defaultService(&o.Spec)
		r.allocate(o)
	case *corev1.PodTemplate:
		r.defaultTemplate(&o.Template)
	case *corev1.ReplicationController:
		setDefault(&o.Spec.Replicas, new(int32(1)))
		r.defaultTemplate(o.Spec.Template)
	case *appsv1.ReplicaSet:
		setDefault(&o.Spec.Replicas, new(int32(1)))
		r.defaultTemplate(&o.Spec.Template)
	case *appsv1.Deployment:
		defaultDeployment(&o.Spec)
		r.defaultTemplate(&o.Spec.Template)
	case *appsv1.StatefulSet:
		defaultStatefulSet(&o.Spec)
		r.defaultTemplate(&o.Spec.Template)
	case *appsv1.DaemonSet:
		defaultDaemonSet(&o.Spec)
		r.defaultTemplate(&o.Spec.Template)
	}
}

// addProtectionFinalizer adds the finalizer that protects a new PersistentVolume or PersistentVolumeClaim while it is in use.
func (r *request) addProtectionFinalizer(o objects.Object) {
	finalizer := ProtectionFinalizers[r.storage]
	if finalizer == "" {
		return
	}
	isNew := r.rows().Get(storage.KeyOf(o)) == nil
	if isNew && !slices.Contains(o.GetFinalizers(), finalizer) {
		o.SetFinalizers(append(o.GetFinalizers(), finalizer))
	}
}

// defaultTemplate sets the defaults of the pod template t, unless t is nil. It wraps the template in a temporary Job, to
// reuse the defaulting of Jobs.
func (r *request) defaultTemplate(t *corev1.PodTemplateSpec) {
	if t != nil {
		defaulted := r.store.Defaulted(&batchv1.Job{Spec: batchv1.JobSpec{Template: *t}})
		t.Spec = *simulatedPodSpec(clientView(defaulted))
	}
}

// setDefault sets *field to value if *field is the zero value.
func setDefault[T comparable](field *T, value T) { *field = cmp.Or(*field, value) }

func defaultDeployment(s *appsv1.DeploymentSpec) {
	setDefault(&s.Replicas, new(int32(1)))
	setDefault(&s.RevisionHistoryLimit, new(int32(10)))
	setDefault(&s.ProgressDeadlineSeconds, new(int32(600)))
	setDefault(&s.Strategy.Type, appsv1.RollingUpdateDeploymentStrategyType)
	if s.Strategy.Type == appsv1.RollingUpdateDeploymentStrategyType {
		setDefault(&s.Strategy.RollingUpdate, new(appsv1.RollingUpdateDeployment))
		setDefault(&s.Strategy.RollingUpdate.MaxUnavailable, new(intstr.FromString("25%")))
		setDefault(&s.Strategy.RollingUpdate.MaxSurge, new(intstr.FromString("25%")))
	}
}

func defaultStatefulSet(s *appsv1.StatefulSetSpec) {
	setDefault(&s.Replicas, new(int32(1)))
	setDefault(&s.RevisionHistoryLimit, new(int32(10)))
	setDefault(&s.PodManagementPolicy, appsv1.OrderedReadyPodManagement)
	if s.UpdateStrategy.Type == "" {
		s.UpdateStrategy.Type = appsv1.RollingUpdateStatefulSetStrategyType
		setDefault(&s.UpdateStrategy.RollingUpdate, new(appsv1.RollingUpdateStatefulSetStrategy))
	}
	if rolling := s.UpdateStrategy.RollingUpdate; rolling != nil {
		setDefault(&rolling.Partition, new(int32(0)))
	}
}

func defaultDaemonSet(s *appsv1.DaemonSetSpec) {
	setDefault(&s.RevisionHistoryLimit, new(int32(10)))
	setDefault(&s.UpdateStrategy.Type, appsv1.RollingUpdateDaemonSetStrategyType)
	if s.UpdateStrategy.Type == appsv1.RollingUpdateDaemonSetStrategyType {
		setDefault(&s.UpdateStrategy.RollingUpdate, new(appsv1.RollingUpdateDaemonSet))
		setDefault(&s.UpdateStrategy.RollingUpdate.MaxUnavailable, new(intstr.FromInt32(1)))
		setDefault(&s.UpdateStrategy.RollingUpdate.MaxSurge, new(intstr.FromInt32(0)))
	}
}

func defaultService(s *corev1.ServiceSpec) {
	setDefault(&s.Type, corev1.ServiceTypeClusterIP)
	setDefault(&s.SessionAffinity, corev1.ServiceAffinityNone)
	for i := range s.Ports {
		p := &s.Ports[i]
		setDefault(&p.Protocol, corev1.ProtocolTCP)
		setDefault(&p.TargetPort, intstr.FromInt32(p.Port))
	}
	switch s.Type {
	case corev1.ServiceTypeExternalName:
		return
	case corev1.ServiceTypeLoadBalancer:
		setDefault(&s.AllocateLoadBalancerNodePorts, new(true))
		fallthrough
	case corev1.ServiceTypeNodePort:
		setDefault(&s.ExternalTrafficPolicy, corev1.ServiceExternalTrafficPolicyCluster)
	}
	setDefault(&s.InternalTrafficPolicy, new(corev1.ServiceInternalTrafficPolicyCluster))
	setDefault(&s.IPFamilyPolicy, new(corev1.IPFamilyPolicySingleStack))
	if len(s.IPFamilies) == 0 {
		s.IPFamilies = []corev1.IPFamily{corev1.IPv4Protocol}
	}
}

// allocate gives a Service the cluster IP and node ports that it lacks. An existing Service keeps
// the values that it has.
func (r *request) allocate(service *corev1.Service) {
	s := &service.Spec
	if s.Type == corev1.ServiceTypeExternalName {
		s.ClusterIP, s.ClusterIPs = "", nil
		return
	}
	var old corev1.ServiceSpec
	usedIPs, usedPorts := map[string]bool{}, map[int32]bool{}
	for _, o := range append(objectsOf(r.rows().List(storage.Selector{})), service) {
		if other, ok := o.(*corev1.Service); ok {
			if other != service && storage.KeyOf(other) == storage.KeyOf(service) {
				old = other.Spec
			}
			usedIPs[other.Spec.ClusterIP] = true
			for _, p := range other.Spec.Ports {
				usedPorts[p.NodePort] = true
			}
		}
	}
	ip := netip.AddrFrom4([4]byte{10, 96, 0, 2})
	for usedIPs[ip.String()] {
		ip = ip.Next()
	}
	if len(s.ClusterIPs) == 0 {
		s.ClusterIPs = []string{cmp.Or(s.ClusterIP, old.ClusterIP, ip.String())}
	}
	setDefault(&s.ClusterIP, s.ClusterIPs[0])

	needsPorts := s.Type == corev1.ServiceTypeNodePort || s.Type == corev1.ServiceTypeLoadBalancer && *s.AllocateLoadBalancerNodePorts
	for i := range s.Ports {
		p := &s.Ports[i]
		if s.Type == corev1.ServiceTypeClusterIP {
			p.NodePort = 0
		} else if j := slices.IndexFunc(old.Ports, func(o corev1.ServicePort) bool { return o.Name == p.Name }); j >= 0 {
			setDefault(&p.NodePort, old.Ports[j].NodePort)
		}
		for port := int32(30000); needsPorts && p.NodePort == 0; port++ {
			if !usedPorts[port] {
				p.NodePort, usedPorts[port] = port, true
			}
		}
	}
}
