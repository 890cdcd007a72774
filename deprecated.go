package jobsim

// Error types that jobsim never reports.
const (
	// ErrorTypeNotFound means that the value refers to something that does not
	// exist.
	//
	// Deprecated: No validation returns it. Use [ErrorTypeInvalid].
	ErrorTypeNotFound FieldErrorType = "FieldValueNotFound"
	// ErrorTypeInternal means that the validation itself failed.
	//
	// Deprecated: No validation returns it. Use an ordinary error.
	ErrorTypeInternal FieldErrorType = "InternalError"
)
