package jobsim

// ErrorTypeInternal means that the validation itself failed.
//
// Deprecated: No validation returns it. Use an ordinary error.
const ErrorTypeInternal FieldErrorType = "InternalError"
