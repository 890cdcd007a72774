package job

// Aliases for the condition types, named as in k8s.io/api/batch/v1.
const (
	JobSuspended          = Suspended
	JobComplete           = Complete
	JobFailed             = Failed
	JobFailureTarget      = FailureTarget
	JobSuccessCriteriaMet = SuccessCriteriaMet
)

// Aliases for the condition reasons, named as in k8s.io/api/batch/v1.
const (
	JobReasonPodFailurePolicy         = ReasonPodFailurePolicy
	JobReasonBackoffLimitExceeded     = ReasonBackoffLimitExceeded
	JobReasonDeadlineExceeded         = ReasonDeadlineExceeded
	JobReasonMaxFailedIndexesExceeded = ReasonMaxFailedIndexesExceeded
	JobReasonFailedIndexes            = ReasonFailedIndexes
	JobReasonSuccessPolicy            = ReasonSuccessPolicy
	JobReasonCompletionsReached       = ReasonCompletionsReached
)

// Aliases for the completion modes, named as in k8s.io/api/batch/v1.
const (
	NonIndexedCompletion = NonIndexed
	IndexedCompletion    = Indexed
)

// Aliases for the pod failure policy actions and operators, named as in
// k8s.io/api/batch/v1.
const (
	PodFailurePolicyActionFailJob      = ActionFailJob
	PodFailurePolicyActionFailIndex    = ActionFailIndex
	PodFailurePolicyActionIgnore       = ActionIgnore
	PodFailurePolicyActionCount        = ActionCount
	PodFailurePolicyOnExitCodesOpIn    = ExitCodesIn
	PodFailurePolicyOnExitCodesOpNotIn = ExitCodesNotIn
)

// Aliases for the label keys, annotation keys, finalizer and controller name,
// named as in k8s.io/api/batch/v1.
const (
	JobNameLabel                          = NameLabel
	JobCompletionIndexAnnotation          = CompletionIndexAnnotation
	JobIndexFailureCountAnnotation        = IndexFailureCountAnnotation
	JobIndexIgnoredFailureCountAnnotation = IndexIgnoredFailureCountAnnotation
	JobTrackingFinalizer                  = TrackingFinalizer
	JobControllerName                     = ControllerName
	ControllerUidLabel                    = ControllerUIDLabel
)

// TerminatingOrFailed is an alias for [ReplaceTerminatingOrFailed], named as in
// k8s.io/api/batch/v1. [ReplaceFailed] has no such alias, because the name
// [Failed] is taken by a condition type.
const TerminatingOrFailed = ReplaceTerminatingOrFailed
