package pod

import "github.com/jobsim/jobsim"

// Volume is a volume of a pod. At most one source may be set; the default is an emptyDir.
type Volume struct {
	// Name is a DNS label that is unique in the pod.
	Name string `json:"name"`
	// EmptyDir through Image are the common volume sources, which have Go types.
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
	// GitRepo and the sources below it are only checked for required fields.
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
	// Medium is empty for the node's disk, or Memory.
	Medium    string   `json:"medium,omitempty"`
	SizeLimit Quantity `json:"sizeLimit,omitempty"`
}

// HostPathVolume is a file or directory of the node.
type HostPathVolume struct {
	// Path is required. Type, such as Directory, specifies the kind of file that
	// must exist at Path.
	Path string  `json:"path"`
	Type *string `json:"type,omitempty"`
}

// SecretVolume holds the keys of a Secret as files.
type SecretVolume struct {
	// SecretName is required. Without Items, all keys are used.
	SecretName string      `json:"secretName,omitempty"`
	Items      []KeyToPath `json:"items,omitempty"`
	// DefaultMode ranges from 0 to 0777. The default is 0644.
	DefaultMode *int32 `json:"defaultMode,omitempty"`
	Optional    *bool  `json:"optional,omitempty"`
}

// ConfigMapVolume holds the keys of a ConfigMap as files.
type ConfigMapVolume struct {
	// Name is required. Without Items, all keys are used.
	Name  string      `json:"name,omitempty"`
	Items []KeyToPath `json:"items,omitempty"`
	// DefaultMode ranges from 0 to 0777. The default is 0644.
	DefaultMode *int32 `json:"defaultMode,omitempty"`
	Optional    *bool  `json:"optional,omitempty"`
}

// KeyToPath maps a key to a file in a volume.
type KeyToPath struct {
	// Key is required, and Path must be relative.
	Key  string `json:"key"`
	Path string `json:"path"`
	Mode *int32 `json:"mode,omitempty"`
}

// ClaimVolume is the volume of a PersistentVolumeClaim.
type ClaimVolume struct {
	// ClaimName is required. The claim is assumed to be bound.
	ClaimName string `json:"claimName"`
	ReadOnly  bool   `json:"readOnly,omitempty"`
}

// NFSVolume is an NFS export.
type NFSVolume struct {
	// Server is required, and Path must be absolute.
	Server   string `json:"server"`
	Path     string `json:"path"`
	ReadOnly bool   `json:"readOnly,omitempty"`
}

// DownwardAPIVolume holds fields of the pod as files.
type DownwardAPIVolume struct {
	// Items are the files. DefaultMode ranges from 0 to 0777; the default is 0644.
	Items       []DownwardAPIFile `json:"items,omitempty"`
	DefaultMode *int32            `json:"defaultMode,omitempty"`
}

// DownwardAPIFile is a file that holds one field of the pod.
type DownwardAPIFile struct {
	// Path must be relative. Exactly one of FieldRef and ResourceFieldRef must be set.
	Path             string                 `json:"path"`
	FieldRef         *ObjectFieldSelector   `json:"fieldRef,omitempty"`
	ResourceFieldRef *ResourceFieldSelector `json:"resourceFieldRef,omitempty"`
	Mode             *int32                 `json:"mode,omitempty"`
}

// ProjectedVolume combines several sources in one directory.
type ProjectedVolume struct {
	// Sources must not use the same path twice. DefaultMode ranges from 0 to 0777; the default is 0644.
	Sources     []VolumeProjection `json:"sources"`
	DefaultMode *int32             `json:"defaultMode,omitempty"`
}

// VolumeProjection is one source of a [ProjectedVolume]. At most one field may be set.
type VolumeProjection struct {
	// Secret, ConfigMap and DownwardAPI work like the volumes of the same names.
	Secret              *KeysProjection        `json:"secret,omitempty"`
	ConfigMap           *KeysProjection        `json:"configMap,omitempty"`
	DownwardAPI         *DownwardAPIProjection `json:"downwardAPI,omitempty"`
	ServiceAccountToken *TokenProjection       `json:"serviceAccountToken,omitempty"`
	// ClusterTrustBundle and PodCertificate are not validated.
	ClusterTrustBundle RawJSON `json:"clusterTrustBundle,omitempty"`
	PodCertificate     RawJSON `json:"podCertificate,omitempty"`
}

// KeysProjection projects the keys of a Secret or ConfigMap.
type KeysProjection struct {
	// Name is required. Without Items, all keys are used.
	Name     string      `json:"name,omitempty"`
	Items    []KeyToPath `json:"items,omitempty"`
	Optional *bool       `json:"optional,omitempty"`
}

// DownwardAPIProjection projects fields of the pod.
type DownwardAPIProjection struct {
	// Items lists the files to create.
	Items []DownwardAPIFile `json:"items,omitempty"`
}

// TokenProjection projects a token of the pod's service account.
type TokenProjection struct {
	// Audience is the intended recipient. ExpirationSeconds is at least 600; the default is 3600.
	Audience          string `json:"audience,omitempty"`
	ExpirationSeconds *int64 `json:"expirationSeconds,omitempty"`
	Path              string `json:"path"`
}

// CSIVolume is an inline volume of a CSI driver.
type CSIVolume struct {
	// Driver is required.
	Driver               string                `json:"driver"`
	ReadOnly             *bool                 `json:"readOnly,omitempty"`
	FSType               *string               `json:"fsType,omitempty"`
	VolumeAttributes     map[string]string     `json:"volumeAttributes,omitempty"`
	NodePublishSecretRef *LocalObjectReference `json:"nodePublishSecretRef,omitempty"`
}

// EphemeralVolume is the volume of a claim that is created for the pod.
type EphemeralVolume struct {
	// VolumeClaimTemplate is required.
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
	// AccessModes and a storage request in Resources are required.
	AccessModes      []string              `json:"accessModes,omitempty"`
	Selector         *jobsim.LabelSelector `json:"selector,omitempty"`
	Resources        ClaimResources        `json:"resources,omitzero"`
	VolumeName       string                `json:"volumeName,omitempty"`
	StorageClassName *string               `json:"storageClassName,omitempty"`
	// VolumeMode is Filesystem (the default) or Block.
	VolumeMode                *string `json:"volumeMode,omitempty"`
	VolumeAttributesClassName *string `json:"volumeAttributesClassName,omitempty"`
	// DataSource and DataSourceRef are not validated.
	DataSource    RawJSON `json:"dataSource,omitempty"`
	DataSourceRef RawJSON `json:"dataSourceRef,omitempty"`
}

// ClaimResources is the size of a claim.
type ClaimResources struct {
	// Limits and Requests use the resource name "storage".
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
	// RecursiveReadOnly is Disabled, IfPossible or Enabled.
	RecursiveReadOnly *string `json:"recursiveReadOnly,omitempty"`
	// MountPath is required, and unique in the container.
	MountPath string `json:"mountPath"`
	// SubPath or SubPathExpr selects a relative path in the volume.
	SubPath     string `json:"subPath,omitempty"`
	SubPathExpr string `json:"subPathExpr,omitempty"`
	// MountPropagation is None, HostToContainer or Bidirectional.
	MountPropagation *string `json:"mountPropagation,omitempty"`
}

// VolumeDevice maps a block volume into a container.
type VolumeDevice struct {
	// Name is the name of a persistentVolumeClaim or ephemeral volume of the pod.
	Name       string `json:"name"`
	DevicePath string `json:"devicePath"`
}
