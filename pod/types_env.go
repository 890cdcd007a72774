package pod

// EnvVar is one variable of a container's environment.
type EnvVar struct {
	// Name is the variable's name and is required. Value is its value. jobsim
	// does not expand references of the form $(NAME) in Value.
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
	// ValueFrom, if set, supplies the value instead of Value.
	ValueFrom *EnvVarSource `json:"valueFrom,omitempty"`
}

// EnvVarSource is the source of a variable's value. Exactly one field must be set.
type EnvVarSource struct {
	// FieldRef selects a field of the pod, and ResourceFieldRef selects a
	// resource request or limit of a container.
	FieldRef         *ObjectFieldSelector   `json:"fieldRef,omitempty"`
	ResourceFieldRef *ResourceFieldSelector `json:"resourceFieldRef,omitempty"`
	// ConfigMapKeyRef and SecretKeyRef select a key of a ConfigMap or Secret.
	// The simulation assumes that the key exists, unless the object is declared
	// missing.
	ConfigMapKeyRef *KeySelector `json:"configMapKeyRef,omitempty"`
	SecretKeyRef    *KeySelector `json:"secretKeyRef,omitempty"`
	// FileKeyRef selects a key of a file in an emptyDir volume.
	FileKeyRef *FileKeySelector `json:"fileKeyRef,omitempty"`
}

// ObjectFieldSelector names a field of a pod.
type ObjectFieldSelector struct {
	// APIVersion is the version that FieldPath refers to. The default is v1.
	APIVersion string `json:"apiVersion,omitempty"`
	// FieldPath is a path such as metadata.name or metadata.labels['KEY'].
	FieldPath string `json:"fieldPath"`
}

// ResourceFieldSelector names a request or limit of a container.
type ResourceFieldSelector struct {
	// ContainerName selects the container. It is required in a downward API
	// volume and optional in an environment variable.
	ContainerName string `json:"containerName,omitempty"`
	// Resource names the request or limit, such as limits.cpu. Divisor is the
	// unit in which its value is reported.
	Resource string   `json:"resource"`
	Divisor  Quantity `json:"divisor,omitempty"`
}

// KeySelector names a key of a ConfigMap or Secret.
type KeySelector struct {
	// Name names the ConfigMap or Secret, and Key selects one of its keys. Both
	// are required.
	Name     string `json:"name,omitempty"`
	Key      string `json:"key"`
	Optional *bool  `json:"optional,omitempty"`
}

// FileKeySelector names a key in a file of KEY=VALUE lines.
type FileKeySelector struct {
	// VolumeName and Path locate the file, and Key selects a line in it. All
	// three are required.
	VolumeName string `json:"volumeName"`
	Path       string `json:"path"`
	Key        string `json:"key"`
	Optional   *bool  `json:"optional,omitempty"`
}

// EnvFromSource turns all keys of a ConfigMap or Secret into variables.
type EnvFromSource struct {
	// Prefix is prepended to each key of the ConfigMap or Secret to form the
	// variable's name.
	Prefix string `json:"prefix,omitempty"`
	// Exactly one of ConfigMapRef and SecretRef must be set.
	ConfigMapRef *EnvReference `json:"configMapRef,omitempty"`
	SecretRef    *EnvReference `json:"secretRef,omitempty"`
}

// EnvReference names the ConfigMap or Secret of an [EnvFromSource].
type EnvReference struct {
	// Name names the ConfigMap or Secret. It is required.
	Name     string `json:"name,omitempty"`
	Optional *bool  `json:"optional,omitempty"`
}
