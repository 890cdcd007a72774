package jobsim

// Error types that jobsim never reports.
const (
	// ErrorTypeNotFound is a value that refers to something that does not exist.
	//
	// Deprecated: No validation returns it. Use [ErrorTypeInvalid].
	ErrorTypeNotFound FieldErrorType = "FieldValueNotFound"
	// ErrorTypeInternal is a failure of the validation itself.
	//
	// Deprecated: No validation returns it. Use an ordinary error.
	ErrorTypeInternal FieldErrorType = "InternalError"
)
