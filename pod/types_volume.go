package pod

import "github.com/jobsim/jobsim"

// Volume is a volume of a pod. At most one source may be set; the default is an emptyDir.
type Volume struct {
	// Name is a DNS label that is unique in the pod.
	Name string `json:"name"`
	// EmptyDir, HostPath, Secret, ConfigMap, PersistentVolumeClaim, NFS,
	// DownwardAPI, Projected, CSI, Ephemeral and Image are the common volume
	// sources. At most one source of a Volume may be set.
	EmptyDir              *EmptyDirVolume    `json:"emptyDir,omitempty"`
	HostPath              *HostPathVolume    `json:"hostPath,omitempty"`
	Secret                *SecretVolume      `json:"secret,omitempty"`
	ConfigMap             *ConfigMapVolume   `json:"configMap,omitempty"`
	PersistentVolumeClaim *ClaimVolume       `json:"persistentVolumeClaim,omitempty"`
	NFS                   *NFSVolume         `json:"nfs,omitempty"`
	DownwardAPI           *DownwardAPIVolume `json:"downwardAPI,omitempty"`
	Projected             *ProjectedVolume   `json:"projected,omitempty"`
	CSI                   *CSIVolume         `json:"csi,omitempty"`
	Ephemeral             *EphemeralVolume   `json:"ephemeral,omitempty"`
	Image                 *ImageVolume       `json:"image,omitempty"`
	// GitRepo, like every volume source of type [RawJSON], is stored as JSON
	// text. Validation checks only that its required fields are set.
	GitRepo              RawJSON `json:"gitRepo,omitempty"`
	GCEPersistentDisk    RawJSON `json:"gcePersistentDisk,omitempty"`
	AWSElasticBlockStore RawJSON `json:"awsElasticBlockStore,omitempty"`
	ISCSI                RawJSON `json:"iscsi,omitempty"`
	Glusterfs            RawJSON `json:"glusterfs,omitempty"`
	Flocker              RawJSON `json:"flocker,omitempty"`
	RBD                  RawJSON `json:"rbd,omitempty"`
	Cinder               RawJSON `json:"cinder,omitempty"`
	CephFS               RawJSON `json:"cephfs,omitempty"`
	Quobyte              RawJSON `json:"quobyte,omitempty"`
	FC                   RawJSON `json:"fc,omitempty"`
	FlexVolume           RawJSON `json:"flexVolume,omitempty"`
	AzureFile            RawJSON `json:"azureFile,omitempty"`
	VsphereVolume        RawJSON `json:"vsphereVolume,omitempty"`
	PhotonPersistentDisk RawJSON `json:"photonPersistentDisk,omitempty"`
	PortworxVolume       RawJSON `json:"portworxVolume,omitempty"`
	AzureDisk            RawJSON `json:"azureDisk,omitempty"`
	StorageOS            RawJSON `json:"storageos,omitempty"`
	ScaleIO              RawJSON `json:"scaleIO,omitempty"`
}

// EmptyDirVolume is a directory that lives as long as the pod.
type EmptyDirVolume struct {
	// Medium selects where the directory is stored. It is "Memory", or empty
	// for the node's disk.
	Medium    string   `json:"medium,omitempty"`
	SizeLimit Quantity `json:"sizeLimit,omitempty"`
}

// HostPathVolume is a file or directory of the node.
type HostPathVolume struct {
	// Path is the path on the node and is required. Type, such as Directory,
	// specifies the kind of file that must exist at Path.
	Path string  `json:"path"`
	Type *string `json:"type,omitempty"`
}

// SecretVolume holds the keys of a Secret as files.
type SecretVolume struct {
	// SecretName names the Secret and is required. Items selects the keys that
	// become files. If Items is empty, all keys are used.
	SecretName string      `json:"secretName,omitempty"`
	Items      []KeyToPath `json:"items,omitempty"`
	// DefaultMode holds the default permission bits of the files, from 0 to
	// 0777. If it is nil, 0644 applies.
	DefaultMode *int32 `json:"defaultMode,omitempty"`
	Optional    *bool  `json:"optional,omitempty"`
}

// ConfigMapVolume holds the keys of a ConfigMap as files.
type ConfigMapVolume struct {
	// Name names the ConfigMap and is required. Items selects the keys that
	// become files. If Items is empty, all keys are used.
	Name  string      `json:"name,omitempty"`
	Items []KeyToPath `json:"items,omitempty"`
	// DefaultMode holds the default permission bits of the files, from 0 to
	// 0777. If it is nil, 0644 applies.
	DefaultMode *int32 `json:"defaultMode,omitempty"`
	Optional    *bool  `json:"optional,omitempty"`
}

// KeyToPath maps a key to a file in a volume.
type KeyToPath struct {
	// Key is a key of the Secret or ConfigMap and is required. Path is the
	// relative path of the file that holds the key's value.
	Key  string `json:"key"`
	Path string `json:"path"`
	Mode *int32 `json:"mode,omitempty"`
}

// ClaimVolume is the volume of a PersistentVolumeClaim.
type ClaimVolume struct {
	// ClaimName names the PersistentVolumeClaim and is required. The simulation
	// assumes that the claim is bound, unless it is declared missing.
	ClaimName string `json:"claimName"`
	ReadOnly  bool   `json:"readOnly,omitempty"`
}

// NFSVolume is an NFS export.
type NFSVolume struct {
	// Server is the address of the NFS server and is required. Path is the
	// absolute path of the export.
	Server   string `json:"server"`
	Path     string `json:"path"`
	ReadOnly bool   `json:"readOnly,omitempty"`
}

// DownwardAPIVolume holds fields of the pod as files.
type DownwardAPIVolume struct {
	// Items lists the files to create. DefaultMode holds their default
	// permission bits, from 0 to 0777. If it is nil, 0644 applies.
	Items       []DownwardAPIFile `json:"items,omitempty"`
	DefaultMode *int32            `json:"defaultMode,omitempty"`
}

// DownwardAPIFile is a file that holds one field of the pod.
type DownwardAPIFile struct {
	// Path is the relative path of the file in the volume. Exactly one of
	// FieldRef and ResourceFieldRef must be set.
	Path             string                 `json:"path"`
	FieldRef         *ObjectFieldSelector   `json:"fieldRef,omitempty"`
	ResourceFieldRef *ResourceFieldSelector `json:"resourceFieldRef,omitempty"`
	Mode             *int32                 `json:"mode,omitempty"`
}

// ProjectedVolume combines several sources in one directory.
type ProjectedVolume struct {
	// Sources lists the sources of the files. No two files may have the same
	// path. DefaultMode holds the files' default permission bits, from 0 to
	// 0777. If it is nil, 0644 applies.
	Sources     []VolumeProjection `json:"sources"`
	DefaultMode *int32             `json:"defaultMode,omitempty"`
}

// VolumeProjection is one source of a [ProjectedVolume]. At most one field may be set.
type VolumeProjection struct {
	// Secret, ConfigMap and DownwardAPI supply files from a Secret, a ConfigMap
	// and the pod's own fields.
	Secret              *KeysProjection        `json:"secret,omitempty"`
	ConfigMap           *KeysProjection        `json:"configMap,omitempty"`
	DownwardAPI         *DownwardAPIProjection `json:"downwardAPI,omitempty"`
	ServiceAccountToken *TokenProjection       `json:"serviceAccountToken,omitempty"`
	// ClusterTrustBundle and PodCertificate are stored as raw JSON and are not
	// validated.
	ClusterTrustBundle RawJSON `json:"clusterTrustBundle,omitempty"`
	PodCertificate     RawJSON `json:"podCertificate,omitempty"`
}

// KeysProjection adds the keys of a Secret or ConfigMap to a [ProjectedVolume]
// as files.
type KeysProjection struct {
	// Name names the Secret or ConfigMap and is required. Items selects the
	// keys that become files. If Items is empty, all keys are used.
	Name     string      `json:"name,omitempty"`
	Items    []KeyToPath `json:"items,omitempty"`
	Optional *bool       `json:"optional,omitempty"`
}

// DownwardAPIProjection adds fields of the pod to a [ProjectedVolume] as files.
type DownwardAPIProjection struct {
	// Items lists the files to create.
	Items []DownwardAPIFile `json:"items,omitempty"`
}

// TokenProjection adds a token of the pod's service account to a
// [ProjectedVolume] as a file.
type TokenProjection struct {
	// Audience is the intended recipient of the token. ExpirationSeconds is the
	// token's lifetime. It must be at least 600, and the default is 3600.
	Audience          string `json:"audience,omitempty"`
	ExpirationSeconds *int64 `json:"expirationSeconds,omitempty"`
	Path              string `json:"path"`
}

// CSIVolume is an inline volume of a CSI driver.
type CSIVolume struct {
	// Driver names the CSI driver that provides the volume. It is required.
	Driver               string                `json:"driver"`
	ReadOnly             *bool                 `json:"readOnly,omitempty"`
	FSType               *string               `json:"fsType,omitempty"`
	VolumeAttributes     map[string]string     `json:"volumeAttributes,omitempty"`
	NodePublishSecretRef *LocalObjectReference `json:"nodePublishSecretRef,omitempty"`
}

// EphemeralVolume is a volume backed by a PersistentVolumeClaim that is created
// for the pod.
type EphemeralVolume struct {
	// VolumeClaimTemplate describes the PersistentVolumeClaim to create for the
	// pod. It is required.
	VolumeClaimTemplate *ClaimTemplate `json:"volumeClaimTemplate,omitempty"`
}

// ClaimTemplate describes the PersistentVolumeClaim of an [EphemeralVolume].
type ClaimTemplate struct {
	// ObjectMeta supplies the labels and annotations of the claim.
	jobsim.ObjectMeta `json:"metadata,omitzero"`
	Spec              ClaimSpec `json:"spec"`
}

// ClaimSpec is the spec of a PersistentVolumeClaim.
type ClaimSpec struct {
	// AccessModes lists how the volume may be mounted, such as ReadWriteOnce.
	// It is required, and so is a storage request in Resources.
	AccessModes      []string              `json:"accessModes,omitempty"`
	Selector         *jobsim.LabelSelector `json:"selector,omitempty"`
	Resources        ClaimResources        `json:"resources,omitzero"`
	VolumeName       string                `json:"volumeName,omitempty"`
	StorageClassName *string               `json:"storageClassName,omitempty"`
	// VolumeMode is Filesystem (the default) or Block.
	VolumeMode                *string `json:"volumeMode,omitempty"`
	VolumeAttributesClassName *string `json:"volumeAttributesClassName,omitempty"`
	// DataSource and DataSourceRef are stored as raw JSON and are not
	// validated.
	DataSource    RawJSON `json:"dataSource,omitempty"`
	DataSourceRef RawJSON `json:"dataSourceRef,omitempty"`
}

// ClaimResources specifies the storage size of a PersistentVolumeClaim.
type ClaimResources struct {
	// Limits and Requests hold the maximum and minimum size of the volume,
	// under the resource name "storage".
	Limits   ResourceList `json:"limits,omitempty"`
	Requests ResourceList `json:"requests,omitempty"`
}

// ImageVolume holds the contents of an OCI image.
type ImageVolume struct {
	// Reference and PullPolicy work like the image and imagePullPolicy of a container.
	Reference  string `json:"reference,omitempty"`
	PullPolicy string `json:"pullPolicy,omitempty"`
}

// VolumeMount mounts a volume in a container.
type VolumeMount struct {
	// Name is the name of a volume of the pod.
	Name     string `json:"name"`
	ReadOnly bool   `json:"readOnly,omitempty"`
	// RecursiveReadOnly says whether a read-only mount also makes the mounts
	// below it read-only. It is Disabled, IfPossible or Enabled.
	RecursiveReadOnly *string `json:"recursiveReadOnly,omitempty"`
	// MountPath is the path in the container at which the volume is mounted. It
	// is required and must be unique in the container.
	MountPath string `json:"mountPath"`
	// SubPath or SubPathExpr selects a relative path in the volume.
	SubPath     string `json:"subPath,omitempty"`
	SubPathExpr string `json:"subPathExpr,omitempty"`
	// MountPropagation says whether new mounts are shared between the node and
	// the container. It is None, HostToContainer or Bidirectional.
	MountPropagation *string `json:"mountPropagation,omitempty"`
}

// VolumeDevice maps a block volume into a container.
type VolumeDevice struct {
	// Name is the name of a persistentVolumeClaim or ephemeral volume of the pod.
	Name       string `json:"name"`
	DevicePath string `json:"devicePath"`
}
