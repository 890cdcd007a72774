package pod

// These are aliases, named as in k8s.io/api/core/v1.
//
// Deprecated: Use the name on the right.
const (
	RestartPolicyAlways    = RestartAlways
	RestartPolicyOnFailure = RestartOnFailure
	RestartPolicyNever     = RestartNever

	PodPending   = Pending
	PodRunning   = Running
	PodSucceeded = Succeeded
	PodFailed    = Failed
	PodUnknown   = Unknown

	PodScheduled              = Scheduled
	PodReadyToStartContainers = ReadyToStartContainers
	PodInitialized            = Initialized
	PodReady                  = Ready

	PodQOSGuaranteed = QOSGuaranteed
	PodQOSBurstable  = QOSBurstable
	PodQOSBestEffort = QOSBestEffort

	ContainerRestartRuleActionRestart              = ActionRestart
	ContainerRestartRuleActionRestartAllContainers = ActionRestartAllContainers
	ContainerRestartRuleOnExitCodesOpIn            = ExitCodesIn
	ContainerRestartRuleOnExitCodesOpNotIn         = ExitCodesNotIn

	TaintEffectNoSchedule       = NoSchedule
	TaintEffectPreferNoSchedule = PreferNoSchedule
	TaintEffectNoExecute        = NoExecute
	TolerationOpExists          = TolerationExists
	TolerationOpEqual           = TolerationEqual

	NodeSelectorOpIn           = NodeSelectorIn
	NodeSelectorOpNotIn        = NodeSelectorNotIn
	NodeSelectorOpExists       = NodeSelectorExists
	NodeSelectorOpDoesNotExist = NodeSelectorDoesNotExist
	NodeSelectorOpGt           = NodeSelectorGt
	NodeSelectorOpLt           = NodeSelectorLt
)
