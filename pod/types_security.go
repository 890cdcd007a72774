package pod

// PodSecurityContext holds the security settings of a whole pod.
type PodSecurityContext struct {
	// SELinuxOptions and WindowsOptions are stored as raw JSON and are not
	// validated.
	SELinuxOptions RawJSON `json:"seLinuxOptions,omitempty"`
	WindowsOptions RawJSON `json:"windowsOptions,omitempty"`
	// RunAsUser and RunAsGroup are the user and group IDs of the containers'
	// processes. These IDs and the IDs in SupplementalGroups range from 0 to
	// 2147483647.
	RunAsUser          *int64  `json:"runAsUser,omitempty"`
	RunAsGroup         *int64  `json:"runAsGroup,omitempty"`
	RunAsNonRoot       *bool   `json:"runAsNonRoot,omitempty"`
	SupplementalGroups []int64 `json:"supplementalGroups,omitempty"`
	// SupplementalGroupsPolicy says whether the groups defined in the image are
	// added to the pod's groups (Merge) or not (Strict). FSGroup, the group
	// that owns the pod's volumes, ranges from 0 to 2147483647.
	SupplementalGroupsPolicy *string  `json:"supplementalGroupsPolicy,omitempty"`
	FSGroup                  *int64   `json:"fsGroup,omitempty"`
	Sysctls                  []Sysctl `json:"sysctls,omitempty"`
	// FSGroupChangePolicy says when the ownership of a volume is changed to
	// FSGroup. It is Always or OnRootMismatch.
	FSGroupChangePolicy *string          `json:"fsGroupChangePolicy,omitempty"`
	SeccompProfile      *SecurityProfile `json:"seccompProfile,omitempty"`
	AppArmorProfile     *SecurityProfile `json:"appArmorProfile,omitempty"`
	// SELinuxChangePolicy says how the SELinux label is applied to volumes. It
	// is MountOption or Recursive.
	SELinuxChangePolicy *string `json:"seLinuxChangePolicy,omitempty"`
}

// SecurityContext holds the security settings of one container.
type SecurityContext struct {
	// Capabilities changes the default capabilities of the container runtime.
	Capabilities *Capabilities `json:"capabilities,omitempty"`
	Privileged   *bool         `json:"privileged,omitempty"`
	// SELinuxOptions and WindowsOptions are stored as raw JSON and are not
	// validated.
	SELinuxOptions RawJSON `json:"seLinuxOptions,omitempty"`
	WindowsOptions RawJSON `json:"windowsOptions,omitempty"`
	// RunAsUser and RunAsGroup are the user and group IDs of the container's
	// process. They range from 0 to 2147483647.
	RunAsUser              *int64 `json:"runAsUser,omitempty"`
	RunAsGroup             *int64 `json:"runAsGroup,omitempty"`
	RunAsNonRoot           *bool  `json:"runAsNonRoot,omitempty"`
	ReadOnlyRootFilesystem *bool  `json:"readOnlyRootFilesystem,omitempty"`
	// AllowPrivilegeEscalation lets a process gain more privileges than its
	// parent. It must not be false in a privileged container.
	AllowPrivilegeEscalation *bool `json:"allowPrivilegeEscalation,omitempty"`
	// ProcMount selects how /proc is mounted in the container. It is Default or
	// Unmasked.
	ProcMount       *string          `json:"procMount,omitempty"`
	SeccompProfile  *SecurityProfile `json:"seccompProfile,omitempty"`
	AppArmorProfile *SecurityProfile `json:"appArmorProfile,omitempty"`
}

// Capabilities lists Linux capabilities to add to a container and to drop from it.
type Capabilities struct {
	// Add and Drop list the Linux capabilities to add and to remove, such as
	// NET_ADMIN.
	Add  []string `json:"add,omitempty"`
	Drop []string `json:"drop,omitempty"`
}

// SecurityProfile selects a seccomp or AppArmor profile.
type SecurityProfile struct {
	// Type is RuntimeDefault, Unconfined or Localhost.
	Type string `json:"type"`
	// LocalhostProfile names a profile on the node. It must be set if and only
	// if Type is Localhost.
	LocalhostProfile *string `json:"localhostProfile,omitempty"`
}

// Sysctl sets a kernel parameter.
type Sysctl struct {
	// Name names the kernel parameter. A pod may set each parameter only once.
	Name  string `json:"name"`
	Value string `json:"value"`
}
