package job

// The condition types, under their names in k8s.io/api/batch/v1.
const (
	JobSuspended          = Suspended
	JobComplete           = Complete
	JobFailed             = Failed
	JobFailureTarget      = FailureTarget
	JobSuccessCriteriaMet = SuccessCriteriaMet
)

// The reasons of conditions, under their names in k8s.io/api/batch/v1.
const (
	JobReasonPodFailurePolicy         = ReasonPodFailurePolicy
	JobReasonBackoffLimitExceeded     = ReasonBackoffLimitExceeded
	JobReasonDeadlineExceeded         = ReasonDeadlineExceeded
	JobReasonMaxFailedIndexesExceeded = ReasonMaxFailedIndexesExceeded
	JobReasonFailedIndexes            = ReasonFailedIndexes
	JobReasonSuccessPolicy            = ReasonSuccessPolicy
	JobReasonCompletionsReached       = ReasonCompletionsReached
)

// The completion modes, under their names in k8s.io/api/batch/v1.
const (
	NonIndexedCompletion = NonIndexed
	IndexedCompletion    = Indexed
)

// The actions and operators of pod failure policies, under their names in k8s.io/api/batch/v1.
const (
	PodFailurePolicyActionFailJob      = ActionFailJob
	PodFailurePolicyActionFailIndex    = ActionFailIndex
	PodFailurePolicyActionIgnore       = ActionIgnore
	PodFailurePolicyActionCount        = ActionCount
	PodFailurePolicyOnExitCodesOpIn    = ExitCodesIn
	PodFailurePolicyOnExitCodesOpNotIn = ExitCodesNotIn
)

// The labels, annotations, finalizer and controller name, under their names in k8s.io/api/batch/v1.
const (
	JobNameLabel                          = NameLabel
	JobCompletionIndexAnnotation          = CompletionIndexAnnotation
	JobIndexFailureCountAnnotation        = IndexFailureCountAnnotation
	JobIndexIgnoredFailureCountAnnotation = IndexIgnoredFailureCountAnnotation
	JobTrackingFinalizer                  = TrackingFinalizer
	JobControllerName                     = ControllerName
	ControllerUidLabel                    = ControllerUIDLabel
)

// TerminatingOrFailed is the name of [ReplaceTerminatingOrFailed] in k8s.io/api/batch/v1. The other
// policy is called Failed there. Here it is [ReplaceFailed], because [Failed] is a condition type.
const TerminatingOrFailed = ReplaceTerminatingOrFailed
