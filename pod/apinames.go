package pod

// The restart policies, under their names in k8s.io/api/core/v1.
const (
	RestartPolicyAlways    = RestartAlways
	RestartPolicyOnFailure = RestartOnFailure
	RestartPolicyNever     = RestartNever
)

// The phases, under their names in k8s.io/api/core/v1.
const (
	PodPending   = Pending
	PodRunning   = Running
	PodSucceeded = Succeeded
	PodFailed    = Failed
	PodUnknown   = Unknown
)

// The condition types, under their names in k8s.io/api/core/v1.
const (
	PodScheduled              = Scheduled
	PodReadyToStartContainers = ReadyToStartContainers
	PodInitialized            = Initialized
	PodReady                  = Ready
)

// The quality of service classes, under their names in k8s.io/api/core/v1.
const (
	PodQOSGuaranteed = QOSGuaranteed
	PodQOSBurstable  = QOSBurstable
	PodQOSBestEffort = QOSBestEffort
)

// The actions and operators of restart rules, under their names in k8s.io/api/core/v1.
const (
	ContainerRestartRuleActionRestart              = ActionRestart
	ContainerRestartRuleActionRestartAllContainers = ActionRestartAllContainers
	ContainerRestartRuleOnExitCodesOpIn            = ExitCodesIn
	ContainerRestartRuleOnExitCodesOpNotIn         = ExitCodesNotIn
)

// The taint effects and toleration operators, under their names in k8s.io/api/core/v1.
const (
	TaintEffectNoSchedule       = NoSchedule
	TaintEffectPreferNoSchedule = PreferNoSchedule
	TaintEffectNoExecute        = NoExecute
	TolerationOpExists          = TolerationExists
	TolerationOpEqual           = TolerationEqual
)

// The node selector operators, under their names in k8s.io/api/core/v1.
const (
	NodeSelectorOpIn           = NodeSelectorIn
	NodeSelectorOpNotIn        = NodeSelectorNotIn
	NodeSelectorOpExists       = NodeSelectorExists
	NodeSelectorOpDoesNotExist = NodeSelectorDoesNotExist
	NodeSelectorOpGt           = NodeSelectorGt
	NodeSelectorOpLt           = NodeSelectorLt
)
