package pod

// PodSecurityContext holds the security settings of a whole pod.
type PodSecurityContext struct {
	// SELinuxOptions and WindowsOptions are not validated.
	SELinuxOptions RawJSON `json:"seLinuxOptions,omitempty"`
	WindowsOptions RawJSON `json:"windowsOptions,omitempty"`
	// RunAsUser and the other user and group IDs range from 0 to 2147483647.
	RunAsUser          *int64  `json:"runAsUser,omitempty"`
	RunAsGroup         *int64  `json:"runAsGroup,omitempty"`
	RunAsNonRoot       *bool   `json:"runAsNonRoot,omitempty"`
	SupplementalGroups []int64 `json:"supplementalGroups,omitempty"`
	// SupplementalGroupsPolicy is Merge or Strict.
	SupplementalGroupsPolicy *string  `json:"supplementalGroupsPolicy,omitempty"`
	FSGroup                  *int64   `json:"fsGroup,omitempty"`
	Sysctls                  []Sysctl `json:"sysctls,omitempty"`
	// FSGroupChangePolicy is Always or OnRootMismatch.
	FSGroupChangePolicy *string          `json:"fsGroupChangePolicy,omitempty"`
	SeccompProfile      *SecurityProfile `json:"seccompProfile,omitempty"`
	AppArmorProfile     *SecurityProfile `json:"appArmorProfile,omitempty"`
	// SELinuxChangePolicy is MountOption or Recursive.
	SELinuxChangePolicy *string `json:"seLinuxChangePolicy,omitempty"`
}

// SecurityContext holds the security settings of one container.
type SecurityContext struct {
	// Capabilities changes the default capabilities of the container runtime.
	Capabilities *Capabilities `json:"capabilities,omitempty"`
	Privileged   *bool         `json:"privileged,omitempty"`
	// SELinuxOptions and WindowsOptions are not validated.
	SELinuxOptions RawJSON `json:"seLinuxOptions,omitempty"`
	WindowsOptions RawJSON `json:"windowsOptions,omitempty"`
	// RunAsUser and RunAsGroup range from 0 to 2147483647.
	RunAsUser              *int64 `json:"runAsUser,omitempty"`
	RunAsGroup             *int64 `json:"runAsGroup,omitempty"`
	RunAsNonRoot           *bool  `json:"runAsNonRoot,omitempty"`
	ReadOnlyRootFilesystem *bool  `json:"readOnlyRootFilesystem,omitempty"`
	// AllowPrivilegeEscalation may not be false in a privileged container.
	AllowPrivilegeEscalation *bool `json:"allowPrivilegeEscalation,omitempty"`
	// ProcMount is Default or Unmasked.
	ProcMount       *string          `json:"procMount,omitempty"`
	SeccompProfile  *SecurityProfile `json:"seccompProfile,omitempty"`
	AppArmorProfile *SecurityProfile `json:"appArmorProfile,omitempty"`
}

// Capabilities lists Linux capabilities to add to a container and to drop from it.
type Capabilities struct {
	// Add and Drop hold names such as NET_ADMIN.
	Add  []string `json:"add,omitempty"`
	Drop []string `json:"drop,omitempty"`
}

// SecurityProfile selects a seccomp or AppArmor profile.
type SecurityProfile struct {
	// Type is RuntimeDefault, Unconfined or Localhost.
	Type string `json:"type"`
	// LocalhostProfile must be set if and only if Type is Localhost.
	LocalhostProfile *string `json:"localhostProfile,omitempty"`
}

// Sysctl sets a kernel parameter.
type Sysctl struct {
	// Name is unique in the pod.
	Name  string `json:"name"`
	Value string `json:"value"`
}
