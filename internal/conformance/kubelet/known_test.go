package kubelet

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// knownDifferences lists jobsim's known deviations from the real kubelet (see docs/limits.md). They
// affect about one random pod in a thousand. generate.go documents the cases that it avoids.
var knownDifferences = []struct {
	why      string
	explains func(s *Scenario, real, ours *Trace) bool
}{
	{
		"nothing differs but when a container is ready: each look of a kubelet makes a readinessProbe, and a real one looks on more occasions",
		func(s *Scenario, real, ours *Trace) bool {
			hasProbe := func(c pod.Container) bool { return c.ReadinessProbe != nil }
			return slices.ContainsFunc(slices.Concat(s.Spec.InitContainers, s.Spec.Containers), hasProbe) &&
				real.without(generations, readiness) == ours.without(generations, readiness)
		},
	},
	{
		"nothing differs but when the pod counts as initialized: a kubelet that was restarted takes a sidecar for started until it has " +
			"probed it (isContainerStarted), and one that begins anew ends a pod by the status that it had before (hasPodInitialized)",
		func(s *Scenario, real, ours *Trace) bool {
			return (s.Restart > 0 || s.Spec.AllContainersCouldRestart()) && len(s.Spec.InitContainers) > 0 &&
				real.without(generations, readySince, initialization) == ours.without(generations, readySince, initialization)
		},
	},
	{
		"nothing differs but a lastState after a reboot: a real kubelet forgets the runs of a sidecar that it could not report (pruneInitContainersBeforeStart)",
		func(s *Scenario, real, ours *Trace) bool {
			return s.Reboot > 0 && len(s.Spec.InitContainers) > 1 && real.without(lastState) == ours.without(lastState)
		},
	},
	{
		"nothing differs but the place of DisruptionTarget among the conditions, which depends on how many statuses are sent at the end (mergePodStatus)",
		func(_ *Scenario, real, ours *Trace) bool {
			return real.without(disruption) == ours.without(disruption) &&
				slices.Equal(disruption.FindAllString(real.String(), -1), disruption.FindAllString(ours.String(), -1))
		},
	},
	{
		"a real kubelet does not stop a sidecar for its livenessProbe before its startupProbe has seen the new run (computeInitContainerActions)",
		func(s *Scenario, real, ours *Trace) bool {
			at := firstDifference(real, ours)
			for i, c := range s.Spec.InitContainers {
				if c.StartupProbe != nil && c.LivenessProbe != nil && real.sidecarAt(i, at) > 0 && ours.sidecarAt(i, at) != real.sidecarAt(i, at) {
					return true
				}
			}
			return false
		},
	},
}

// onePodIn limits how often the test tolerates an entry of knownDifferences: at most once for every onePodIn random
// pods.
const onePodIn = 500

// known returns the known reason why two traces differ, or "" if there is none.
func known(s *Scenario, real, ours *Trace) string {
	for _, d := range knownDifferences {
		if d.explains(s, real, ours) {
			return d.why
		}
	}
	return ""
}

// firstDifference returns the first time at which two traces differ.
func firstDifference(a, b *Trace) time.Duration {
	for i := range min(len(a.entries), len(b.entries)) {
		if a.entries[i] != b.entries[i] {
			return min(a.entries[i].at, b.entries[i].at)
		}
	}
	return math.MaxInt64
}

// sidecarAt returns the restart count of init container i at the given time, or -1 if it is not running.
func (t *Trace) sidecarAt(i int, at time.Duration) int32 {
	for _, seen := range slices.Backward(t.statuses) {
		if seen.at > at || seen.status == nil || i >= len(seen.status.InitContainerStatuses) {
			continue
		}
		if c := seen.status.InitContainerStatuses[i]; c.State.Running != nil {
			return c.RestartCount
		}
		break
	}
	return -1
}

// These patterns match parts of a formatted status. Trace.without removes each match except its first group.
var (
	generations    = regexp.MustCompile(`generation=\d+ `)
	readySince     = regexp.MustCompile(`(Ready=.*) since=\S+`)
	readiness      = regexp.MustCompile(`ready=\w+|Ready=.*`)
	lastState      = regexp.MustCompile(`last \{.*`)
	disruption     = regexp.MustCompile(`\s+DisruptionTarget=.*`)
	initialization = regexp.MustCompile(`Initialized=.*|.*(?:PodInitializing|when the pod was terminated).*`)
)

// without formats the trace with the given patterns removed, dropping statuses that then repeat the last one.
func (t *Trace) without(parts ...*regexp.Regexp) string {
	var b strings.Builder
	last := ""
	for _, e := range t.entries {
		text := e.text
		for _, part := range parts {
			text = part.ReplaceAllString(text, "$1")
		}
		if text != last {
			fmt.Fprintf(&b, "%s %s\n", e.at, text)
		}
		last = text
	}
	return b.String()
}
