package explore

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// These words have a fixed meaning in the name of a case.
const (
	undisturbed   = "none"
	ignoreSIGTERM = "ignore-sigterm"
)

// A history is the data of one case.
type history struct {
	strikes    []strike
	ignoreTerm bool
}

// A strike is one disruption with its time and target. It contains no generated name.
type strike struct {
	*Disruption
	// moment is the name of a [Moment]. If it is empty, the strike happens at the time at, which
	// counts from the creation of the Job.
	moment string
	at     time.Duration
	job    string // one of the Job's aliases
	// nth and pod count from 0.
	nth, pod  int
	container string // empty for the first regular container

	// These fields are not part of the name. They are zero if the strike was parsed.
	source ID  // the Job or CronJob in the run for which the strike was planned
	order  int // the position of the Moment in that run, from 1
}

// String returns the strike's part of the name of a case, such as "oom@2m:pod=2".
func (s strike) String() string {
	when := s.moment
	if when == "" {
		when = legible.TrimZeros(s.at.String())
	}
	text := s.Name + "@" + when
	if s.job != "" {
		text += ":job=" + s.job
	}
	if s.nth > 0 {
		text += ":nth=" + strconv.Itoa(s.nth+1)
	}
	if s.pod > 0 {
		text += ":pod=" + strconv.Itoa(s.pod+1)
	}
	if s.container != "" {
		text += ":container=" + s.container
	}
	return text
}

// isTimedFromJob reports whether the strike happens at a time that counts from the creation of its Job.
func (s strike) isTimedFromJob() bool {
	hasJob := s.On != beforeSchedule && s.On != EachMoment
	return hasJob && s.moment == ""
}

// String returns the name of the case.
func (h history) String() string {
	parts := legible.Each(h.strikes, strike.String)
	if h.ignoreTerm {
		parts = append(parts, ignoreSIGTERM)
	}
	if len(parts) == 0 {
		return undisturbed
	}
	return strings.Join(parts, "+")
}

// followedBy returns a copy of the case with s as a further disruption.
func (h history) followedBy(s strike) history {
	h.strikes = slices.Concat(h.strikes, []strike{s})
	return h
}

// parseHistory parses the name of a case. It is the inverse of history.String.
func parseHistory(name string, known []Disruption) (history, error) {
	var h history
	for part := range strings.SplitSeq(name, "+") {
		switch part {
		case undisturbed: // adds nothing
		case ignoreSIGTERM:
			h.ignoreTerm = true
		default:
			s, err := parseStrike(part, known)
			if err != nil {
				return h, fmt.Errorf("case %q: %w", name, err)
			}
			h.strikes = append(h.strikes, s)
		}
	}
	return h, nil
}

// parseStrike parses one disruption in the name of a case, such as "oom@2m:pod=2". The disruption must
// be a known or an [Extra] one.
func parseStrike(text string, known []Disruption) (strike, error) {
	fields := strings.Split(text, ":")
	name, when, _ := strings.Cut(fields[0], "@")
	d := find(slices.Concat(known, Extra()), name)
	if d.Do == nil {
		return strike{}, unknownDisruption(name, known)
	}
	s := strike{Disruption: &d}
	if d.On.hasMoments() && validMoment.MatchString(when) {
		s.moment = when
	} else {
		at, err := time.ParseDuration(when)
		if err != nil || at < 0 {
			return strike{}, fmt.Errorf("%s must have a time, as in %s@30s", name, name)
		}
		s.at = at
	}
	for _, qualifier := range fields[1:] {
		if err := s.setQualifier(qualifier); err != nil {
			return strike{}, err
		}
	}
	return s, nil
}

// setQualifier parses a qualifier, such as "pod=2", and sets the field that it names.
func (s *strike) setQualifier(qualifier string) error {
	key, value, _ := strings.Cut(qualifier, "=")
	number, _ := strconv.Atoi(value) // 0 if the value is not a number
	switch {
	case key == "job":
		s.job = value
	case key == "container":
		s.container = value
	case key == "nth" && number > 0:
		s.nth = number - 1
	case key == "pod" && number > 0:
		s.pod = number - 1
	default:
		return fmt.Errorf("%q must be job=NAME, nth=N, pod=N or container=NAME, with N from 1", qualifier)
	}
	return nil
}

// unknownDisruption returns the error for a name that none of the known disruptions has.
func unknownDisruption(name string, known []Disruption) error {
	names := legible.Each(known, func(d Disruption) string { return d.Name })
	return fmt.Errorf("unknown failure %q: supported values: %s", name, strings.Join(names, ", "))
}
