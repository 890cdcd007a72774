package pod

// Aliases for the restart policies, named as in k8s.io/api/core/v1.
const (
	RestartPolicyAlways    = RestartAlways
	RestartPolicyOnFailure = RestartOnFailure
	RestartPolicyNever     = RestartNever
)

// Aliases for the pod phases, named as in k8s.io/api/core/v1.
const (
	PodPending   = Pending
	PodRunning   = Running
	PodSucceeded = Succeeded
	PodFailed    = Failed
	PodUnknown   = Unknown
)

// Aliases for the condition types, named as in k8s.io/api/core/v1.
const (
	PodScheduled              = Scheduled
	PodReadyToStartContainers = ReadyToStartContainers
	PodInitialized            = Initialized
	PodReady                  = Ready
)

// Aliases for the QoS classes, named as in k8s.io/api/core/v1.
const (
	PodQOSGuaranteed = QOSGuaranteed
	PodQOSBurstable  = QOSBurstable
	PodQOSBestEffort = QOSBestEffort
)

// Aliases for the restart rule actions and operators, named as in
// k8s.io/api/core/v1.
const (
	ContainerRestartRuleActionRestart              = ActionRestart
	ContainerRestartRuleActionRestartAllContainers = ActionRestartAllContainers
	ContainerRestartRuleOnExitCodesOpIn            = ExitCodesIn
	ContainerRestartRuleOnExitCodesOpNotIn         = ExitCodesNotIn
)

// Aliases for the taint effects and toleration operators, named as in
// k8s.io/api/core/v1.
const (
	TaintEffectNoSchedule       = NoSchedule
	TaintEffectPreferNoSchedule = PreferNoSchedule
	TaintEffectNoExecute        = NoExecute
	TolerationOpExists          = TolerationExists
	TolerationOpEqual           = TolerationEqual
)

// Aliases for the node selector operators, named as in k8s.io/api/core/v1.
const (
	NodeSelectorOpIn           = NodeSelectorIn
	NodeSelectorOpNotIn        = NodeSelectorNotIn
	NodeSelectorOpExists       = NodeSelectorExists
	NodeSelectorOpDoesNotExist = NodeSelectorDoesNotExist
	NodeSelectorOpGt           = NodeSelectorGt
	NodeSelectorOpLt           = NodeSelectorLt
)
