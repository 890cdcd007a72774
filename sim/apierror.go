package sim

import "github.com/jobsim/jobsim/sim/internal/apiserver"

// APIError is an error response from the API server, such as NotFound or Conflict. Validation
// errors in an object's fields are reported as *jobsim.InvalidError instead.
//
// It has two string fields. Reason is the machine-readable cause, such as NotFound, AlreadyExists,
// Forbidden, Conflict, BadRequest, Invalid or NamespaceTerminating; the method StatusReason also
// returns it. Message is the description in the API server's wording.
type APIError = apiserver.Error
