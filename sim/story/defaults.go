package story

import (
	"errors"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// DefaultsV3 is the command that makes a [Session] treat its input as every other part of jobsim
// does; see [load.Input.Prepare]. Without a "defaults" command, a container that no rule matches
// succeeds whatever its command says, as stories from the first releases expect.
const DefaultsV3 = "defaults v3"

// CurrentDefaults is like [DefaultsV3], but keeps the earlier rules for sidecars, pod affinity,
// commands and endless retries.
//
// Deprecated: Use DefaultsV3.
const CurrentDefaults = "defaults v2"

// selectDefaults implements the "defaults" command.
func (s *Session) selectDefaults(c *call) (string, error) {
	version := c.word("v2 or v3")
	if version != "v2" && version != "v3" && version != "" {
		c.fail("Unsupported value: %q: supported values: v2, v3", version)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	if s.cluster != nil {
		return "", errors.New("defaults must come before every command that uses the cluster")
	}
	s.v3, s.work.onUnmatched = version == "v3", nil
	if s.v3 {
		s.work.onUnmatched = s.assumptionWarner()
	}
	var err error
	s.work.fallback, err = workload.Start(s.unmatchedWork())
	return "", err
}

// assumptionWarner returns a function that warns, once for each container, if the result of its
// command rests on an assumption, or if it is a sidecar whose command is not followed.
func (s *Session) assumptionWarner() func(workload.Attempt) {
	seen := map[string]bool{}
	return func(a workload.Attempt) {
		subject := containerName(a)
		if seen[subject] {
			return
		}
		seen[subject] = true
		if does, followed := workload.CommandOutcome(a.Spec); !followed && a.Sidecar {
			s.warnOwn(load.Assumption{Kind: load.AssumedSidecar, Subject: subject}.String())
		} else if assuming := workload.CommandAssumption(a.Spec); assuming != "" {
			s.warnOwn(load.Assumption{Kind: load.AssumedCommand, Subject: subject, Detail: does.String() + ", " + assuming}.String())
		}
	}
}

// unmatchedWork returns the workload of containers that no rule matches, after a "defaults" command.
func (s *Session) unmatchedWork() workload.Workload {
	if s.v3 {
		return (&load.Input{}).Config(sim.Config{}).Workload
	}
	return &workload.Script{Else: workload.FromCommand().Else(v2Rules{workload.Outcome{After: workload.DefaultRunTime, Assumed: true}})}
}

// v2Rules makes workload.FromCommand follow commands as it did when "defaults v2" was current.
type v2Rules struct{ workload.Outcome }

func (r v2Rules) WithOldCommandRules() workload.Workload { return r.Outcome }
