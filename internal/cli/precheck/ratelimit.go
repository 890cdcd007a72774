package precheck

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// These are the defaults of kube-controller-manager's --kube-api-qps and --kube-api-burst.
const controllerQPS, controllerBurst = 20, 30

// RateLimitSeconds returns the least time in which a real Job controller finishes that many pods. It sends one
// request to create each pod, and one to remove the pod's finalizer.
func RateLimitSeconds(pods int64) int64 { return max(0, 2*pods-controllerBurst) / controllerQPS }

// RateLimitNote takes the pods and the duration of a simulated run, and the Job's activeDeadlineSeconds or nil. It
// returns a note if the controller's rate limit would make the run much longer or miss the deadline, and otherwise "".
func RateLimitNote(pods int64, took time.Duration, deadline *int64) string {
	least := apitime.Seconds(RateLimitSeconds(pods))
	isMuchLonger := least-took > max(time.Minute, took/2)
	missesDeadline := deadline != nil && took < apitime.Seconds(*deadline) && least > apitime.Seconds(*deadline)
	if !isMuchLonger && !missesDeadline {
		return ""
	}
	needed := legible.TrimZeros(least.String())
	if missesDeadline {
		needed += ", which exceeds the deadline"
	}
	return fmt.Sprintf("by default, a real Job controller sends %d requests a second, two for each pod, so %d pods need at least %s; "+
		"jobsim does not simulate this rate limit", controllerQPS, pods, needed)
}
