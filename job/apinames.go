package job

// These are aliases, named as in k8s.io/api/batch/v1.
//
// Deprecated: Use the name on the right.
const (
	JobSuspended          = Suspended
	JobComplete           = Complete
	JobFailed             = Failed
	JobFailureTarget      = FailureTarget
	JobSuccessCriteriaMet = SuccessCriteriaMet

	JobReasonPodFailurePolicy         = ReasonPodFailurePolicy
	JobReasonBackoffLimitExceeded     = ReasonBackoffLimitExceeded
	JobReasonDeadlineExceeded         = ReasonDeadlineExceeded
	JobReasonMaxFailedIndexesExceeded = ReasonMaxFailedIndexesExceeded
	JobReasonFailedIndexes            = ReasonFailedIndexes
	JobReasonSuccessPolicy            = ReasonSuccessPolicy
	JobReasonCompletionsReached       = ReasonCompletionsReached

	NonIndexedCompletion = NonIndexed
	IndexedCompletion    = Indexed

	PodFailurePolicyActionFailJob      = ActionFailJob
	PodFailurePolicyActionFailIndex    = ActionFailIndex
	PodFailurePolicyActionIgnore       = ActionIgnore
	PodFailurePolicyActionCount        = ActionCount
	PodFailurePolicyOnExitCodesOpIn    = ExitCodesIn
	PodFailurePolicyOnExitCodesOpNotIn = ExitCodesNotIn

	JobNameLabel                          = NameLabel
	JobCompletionIndexAnnotation          = CompletionIndexAnnotation
	JobIndexFailureCountAnnotation        = IndexFailureCountAnnotation
	JobIndexIgnoredFailureCountAnnotation = IndexIgnoredFailureCountAnnotation
	JobTrackingFinalizer                  = TrackingFinalizer
	JobControllerName                     = ControllerName
	ControllerUidLabel                    = ControllerUIDLabel

	TerminatingOrFailed = ReplaceTerminatingOrFailed
)
