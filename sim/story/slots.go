package story

import (
	"fmt"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim"
)

// slots implements the "slots" command. For each scheduled run of a CronJob, it prints the
// scheduled time and the outcome, including when the Job was created and how it ended.
func (s *Session) slots(c *call) (string, error) {
	odd := c.has("odd")
	length := c.duration("for", -1)
	if length < 0 {
		c.miss("for=DURATION")
	}
	r := s.object(c, cronjob.Kind)
	if err := c.end(); err != nil {
		return "", err
	}
	var b strings.Builder
	from := s.cluster.Elapsed()
	for slot, err := range s.cluster.Slots(r.namespace, r.name, length) {
		if err != nil {
			return b.String(), s.plain(err)
		}
		if s.ctx.Err() != nil {
			s.interrupted = true
			s.repeat = fmt.Sprintf("run %s", s.cluster.Elapsed()-from)
			break
		}
		if !odd || isOdd(slot) {
			fmt.Fprintln(&b, slot)
		}
	}
	if s.interrupted {
		if err := s.interrupt(); err != nil {
			return "", s.plain(err)
		}
		return s.pass(lasting(0), false)
	}
	s.events = s.eventCount()
	return b.String(), nil
}

func isOdd(s sim.Slot) bool {
	return s.Outcome != cronjob.SlotRuns || s.Result != sim.SlotCompleted || s.Repeated || s.Overlaps > 0 || s.Start.Sub(s.Time) > time.Second
}
