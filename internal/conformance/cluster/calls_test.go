package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// TestFailedCallsOfTheScheduler compares what happens to a pod when its binding or status update fails. Times
// are compared with a tolerance, because the real scheduler adds jitter to its waits within an attempt.
func TestFailedCallsOfTheScheduler(t *testing.T) {
	fail := func(verb sim.Verb, last int, how sim.Failure) sim.Fault {
		return sim.Fault{Component: sim.ComponentScheduler, Verb: verb, Kind: pod.Kind, Last: last, Failure: how, Until: time.Hour}
	}
	for _, test := range []struct {
		name   string
		faults []sim.Fault
		asks   pod.Quantity
	}{
		{"a refused connection", []sim.Fault{fail(sim.VerbBind, 1, sim.ConnectionRefused)}, "1"},
		{"ten refused connections", []sim.Fault{fail(sim.VerbBind, 10, sim.ConnectionRefused)}, "1"},
		{"seven timeouts", []sim.Fault{fail(sim.VerbBind, 7, sim.Timeout)}, "1"},
		{"a conflict about the status", []sim.Fault{fail(sim.VerbUpdateStatus, 1, sim.Conflict)}, "2"},
		{"a status that cannot be stored", []sim.Fault{fail(sim.VerbBind, 2, sim.Timeout), fail(sim.VerbUpdateStatus, 1, sim.Timeout)}, "1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := &Scenario{
				Nodes: 1, Like: []sim.Node{{Allocatable: pod.ResourceList{"cpu": "1"}}}, Until: 100 * time.Second, Faults: test.faults,
				Pods: []Pod{{Create: time.Second, Requests: pod.ResourceList{"cpu": test.asks}}},
			}
			o, err := playOurs(s)
			require.NoError(t, err)
			synctest.Test(t, func(t *testing.T) {
				real, err := playReal(s, o)
				require.NoError(t, err)
				whats, whens := real.scheduling()
				ours, at := o.scheduling()
				require.Equal(t, whats, ours)
				for i := range whens {
					assert.InDelta(t, whens[i].Seconds(), at[i].Seconds(), 0.05, whats[i])
				}
			})
		})
	}
}

// scheduling returns the first pod's scheduling changes and then the scheduler's events, with their times.
func (t *Trace) scheduling() (whats []string, whens []time.Duration) {
	before := ""
	for _, s := range t.objects[podName(0)] {
		const condition = "status.conditions[PodScheduled]."
		now := fmt.Sprintln(s.fields["spec.nodeName"], s.fields[condition+"status"], s.fields[condition+"reason"], s.fields[condition+"message"])
		if now != before {
			whats, whens = append(whats, now), append(whens, s.at)
		}
		before = now
	}
	for _, text := range slices.Sorted(maps.Keys(t.events)) {
		if strings.HasPrefix(text, string(sim.ComponentScheduler)) {
			whats, whens = append(whats, text), append(whens, t.events[text].first)
		}
	}
	return whats, whens
}
