package simtest

import (
	"fmt"
	"os"
	"time"

	"github.com/jobsim/jobsim/internal/search/casetest"
)

// pollsPerMinute is how often the watchdog polls a case in a minute of real time.
const pollsPerMinute = 600

// A standstill follows how long a case talks to real servers while no virtual time passes. Such a case is not
// stopped, because a slow server may yet finish.
type standstill struct {
	instant    time.Time
	polls      int // of the watchdog, since the instant began
	isReported bool
}

// observe is called in each poll of the watchdog. wait is the case's latest wait since the previous poll, or nil.
// observe returns true once for each instant that lasts a minute.
func (s *standstill) observe(wait *casetest.ServerWait) bool {
	s.polls++
	if wait == nil {
		return false
	}
	if wait.At.Sub(s.instant) >= time.Millisecond { // a server with a virtual clock lets microseconds pass
		*s = standstill{instant: wait.At}
	}
	if s.isReported || s.polls < pollsPerMinute {
		return false
	}
	s.isReported = true
	return true
}

// reportStandstill prints to standard error, because a test's log appears only when the test ends.
func reportStandstill(caseName string, wait *casetest.ServerWait) {
	fmt.Fprintf(os.Stderr, "jobsim: case %s has spent a minute of real time in one instant, and is waiting for the server %s after %q. "+
		"Virtual time stands still while a reply is due, so a loop of long polls may never end. "+
		"If the server holds back its reply, Server.Waiting must say so. Or run a server in Go inside the case, with adapter.InMemory.\n",
		caseName, wait.Server, wait.Request)
}
