package job

import (
	"fmt"

	"github.com/jobsim/jobsim"
)

func normalEvent(reason, message string) []jobsim.EventNote {
	return []jobsim.EventNote{{Type: jobsim.EventNormal, Reason: reason, Message: message}}
}

// CreatedEvent returns the SuccessfulCreate event to record on the Job after
// creating a pod.
func CreatedEvent(podName string) jobsim.EventNote {
	return jobsim.EventNote{Type: jobsim.EventNormal, Reason: "SuccessfulCreate", Message: "Created pod: " + podName}
}

// RefusedEvent returns the FailedCreate event to record on the Job if creating
// a pod fails.
func RefusedEvent(err error) jobsim.EventNote {
	return jobsim.EventNote{Type: jobsim.EventWarning, Reason: "FailedCreate", Message: fmt.Sprintf("Error creating: %v", err)}
}

// DeletedEvent returns the SuccessfulDelete event to record on the Job after
// deleting a pod. Do not record it if the pod was already gone.
func DeletedEvent(podName string) jobsim.EventNote {
	return jobsim.EventNote{Type: jobsim.EventNormal, Reason: "SuccessfulDelete", Message: "Deleted pod: " + podName}
}

// FailedDeleteEvent returns the FailedDelete event to record on the Job if
// deleting a pod fails. Do not record it if err wraps [ErrFinalizer], which
// means that the deletion was not attempted.
func FailedDeleteEvent(err error) jobsim.EventNote {
	return jobsim.EventNote{Type: jobsim.EventWarning, Reason: "FailedDelete", Message: fmt.Sprintf("Error deleting: %v", err)}
}
