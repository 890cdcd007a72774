package verdicts_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/story"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file asks each interface about a manifest. It reads only data, so that a reworded report changes no verdict.

// A verdict is the answer of one command.
type verdict struct{ command, answer string }

// A question runs one command on the working directory.
type question func(*testing.T) verdict

// failurePrefix begins the command of a verdict about one failure of whatif's search.
const failurePrefix = "whatif: "

// ask returns every verdict about a Job or a CronJob with the trait.
func ask(t *testing.T, tr trait, kind string) []verdict {
	if tr.flux != "" || tr.prod != "" && !tr.lacksKustomize {
		clitest.NeedProgram(t, "kustomize")
	}
	clitest.InRepository(t, tr.files(kind))
	if tr.questions != nil {
		return legible.Each(tr.questions, func(q question) verdict { return q(t) })
	}
	list := []verdict{
		askLint(t),
		askRun(t, ""),
		askRun(t, "succeed"),
		askRun(t, "fail x2, succeed after 1m"),
		askSweep(t),
		askBounds(t),
		askGate(t),
		askStory(t),
	}
	if kind == "CronJob" {
		list = append(list, askCron(t))
	} else {
		list = append(list, askRunJob(t, ""), askRunJob(t, "fail x2, succeed"))
	}
	return append(list, askWhatif(t)...)
}

// invoke runs a command on the working directory, and decodes its JSON into out. It returns the first part of the
// answer, which is the exit status.
func invoke(t *testing.T, out any, args ...string) []string {
	t.Helper()
	status, stdout, stderr := clitest.Invoke(append(args, "-R", ".", "-o", "json")...)
	if stdout != "" {
		require.NoError(t, json.Unmarshal([]byte(stdout), out), stdout+stderr)
	}
	return []string{fmt.Sprint("status ", status)}
}

func newVerdict(command string, parts []string) verdict {
	return verdict{command, strings.Join(parts, "; ")}
}

func seconds(s float64) string {
	return legible.ShortDuration(time.Duration(s * float64(time.Second)).Round(time.Second))
}

// describeJob returns how a Job has ended, or that it has not.
func describeJob(name, reason string, pods, restarts int, took float64) string {
	text := name + " unfinished"
	if reason != "" {
		text = fmt.Sprintf("%s %s after %s", name, reason, seconds(took))
	}
	text += ", " + legible.Count(pods, "pod")
	if restarts > 0 {
		text += ", " + legible.Count(restarts, "restart")
	}
	return text
}

func describeResult(r sim.Result) string {
	return describeJob(ownerOf(r.Name), r.Reason, r.Pods, r.Restarts, r.Duration.Seconds())
}

// ownerOf returns a Job's name without the scheduled time that a CronJob appends.
func ownerOf(job string) string {
	owner, _, _ := strings.Cut(job, "-")
	return owner
}

// counts returns the entries of a map in the order of their keys, as in "2 Complete, 1 Failed".
func counts(m map[string]int) string {
	var list []string
	for _, key := range slices.Sorted(maps.Keys(m)) {
		list = append(list, fmt.Sprint(m[key], " ", key))
	}
	return strings.Join(list, ", ")
}

func askLint(t *testing.T) verdict { return lintWith()(t) }

func lintWith(flags ...string) question {
	args := append([]string{"lint"}, flags...)
	return func(t *testing.T) verdict {
		var findings []struct{ Severity, Rule string }
		parts := invoke(t, &findings, args...)
		for _, f := range findings {
			parts = append(parts, f.Severity+" "+f.Rule)
		}
		return newVerdict(strings.Join(args, " "), parts)
	}
}

func runWith(line string) question {
	return func(t *testing.T) verdict { return askRun(t, line) }
}

// weaknessesWith asks whatif only for the weaknesses.
func weaknessesWith(flags ...string) question {
	return func(t *testing.T) verdict { return askWhatif(t, flags...)[0] }
}

// askRun runs one Job, with the workload line if that is not empty.
func askRun(t *testing.T, line string) verdict {
	command, args := "run", []string{"run", "--once"}
	if line != "" {
		command, args = "run: "+line, append(args, "--do", line)
	}
	var out struct {
		Results []struct {
			Name, Reason   string
			Pods, Restarts int
			Duration       float64
		}
	}
	parts := invoke(t, &out, args...)
	for _, r := range out.Results {
		parts = append(parts, describeJob(ownerOf(r.Name), r.Reason, r.Pods, r.Restarts, r.Duration))
	}
	return newVerdict(command, parts)
}

func askSweep(t *testing.T) verdict {
	var out struct {
		Points []struct {
			Runs, Complete, Unfinished int
			Exact                      *float64
			CompleteDuration           struct{ Max time.Duration }
		}
	}
	parts := invoke(t, &out, "sweep", "-q", "--runs", "50", "--do", "30% fail")
	for _, p := range out.Points {
		parts = append(parts, fmt.Sprintf("%d of %d complete, %d unfinished", p.Complete, p.Runs, p.Unfinished))
		if p.Complete > 0 {
			parts = append(parts, "within "+seconds(p.CompleteDuration.Max.Seconds()))
		}
		if p.Exact != nil {
			parts = append(parts, fmt.Sprintf("exact %.4f", *p.Exact))
		}
	}
	return newVerdict("sweep: 30% fail", parts)
}

func askBounds(t *testing.T) verdict {
	var out struct {
		Latest *struct {
			At   time.Duration
			Path struct{ End string }
		}
	}
	parts := invoke(t, &out, "bounds")
	if out.Latest != nil {
		parts = append(parts, strings.TrimSpace("latest "+seconds(out.Latest.At.Seconds())+" "+out.Latest.Path.End))
	}
	return newVerdict("bounds", parts)
}

func askCron(t *testing.T) verdict {
	var out []struct {
		CronJob           string
		Outcomes, Results map[string]int
	}
	parts := invoke(t, &out, "cron", "--for", "12h")
	for _, c := range out {
		parts = append(parts, fmt.Sprintf("%s slots [%s] Jobs [%s]", c.CronJob, counts(c.Outcomes), counts(c.Results)))
	}
	return newVerdict("cron", parts)
}

// askStory applies the manifest in a story, and returns the result of the first Job of j.
func askStory(t *testing.T) verdict {
	s, err := story.Parse("j.story", []byte("apply -f "+manifestFile+"\nrun 110m\n"))
	require.NoError(t, err)
	var session story.Session
	_, err = s.Play(t.Context(), &session)
	require.NoError(t, err)
	c := session.Cluster()
	for _, j := range c.Jobs("") {
		if ownerOf(j.Name) == "j" {
			return verdict{"story", describeResult(c.Result(j.Namespace, j.Name))}
		}
	}
	return verdict{"story", "no Job"}
}

// askRunJob runs the Job without the manifest's other documents, with the workload line if that is not empty.
func askRunJob(t *testing.T, line string) verdict {
	read, err := manifest.Read(manifestFile, []byte(clitest.ReadText(t, manifestFile)))
	require.NoError(t, err)
	j := manifest.Of[*job.Job](read)[0]
	if line == "" {
		return verdict{"RunJob", describeResult(simtest.RunJob(t, j, nil))}
	}
	return verdict{"RunJob: " + line, describeResult(simtest.RunJob(t, j, workload.MustParseRun(line)))}
}

// askGate returns the gate's status, the weaknesses that fail it, and what it counts as not checked.
func askGate(t *testing.T) verdict {
	var out struct {
		Jobs []struct {
			Name       string
			Weaknesses []weakness
			NotChecked []string
		}
		Skipped []struct{}
	}
	parts := invoke(t, &out, "whatif", "--fail-on", "critical")
	if len(out.Jobs) != 1 {
		parts = append(parts, legible.Count(len(out.Jobs), "report"))
	}
	for _, j := range out.Jobs {
		for _, w := range j.Weaknesses {
			if w.Critical {
				parts = append(parts, j.Name+" "+w.Kind)
			}
		}
		if len(j.NotChecked) > 0 {
			parts = append(parts, j.Name+" not checked")
		}
	}
	if len(out.Skipped) > 0 {
		parts = append(parts, legible.Count(len(out.Skipped), "file")+" not checked")
	}
	return newVerdict("gate", parts)
}

type weakness struct {
	Kind              string
	Serious, Critical bool
}

// askWhatif returns the weaknesses, and then the harm of each failure.
func askWhatif(t *testing.T, flags ...string) []verdict {
	var out struct {
		Jobs []struct {
			Weaknesses []weakness
			Failures   []struct {
				Name, Worst  string
				Consequences []string
			}
			Cases []struct {
				Case, Reason string
				DelaySeconds float64
			}
		}
	}
	args := append([]string{"whatif"}, flags...)
	parts := invoke(t, &out, append(args, "--job", "j")...)
	var failures []verdict
	for _, j := range out.Jobs {
		for _, w := range j.Weaknesses {
			switch {
			case w.Critical:
				parts = append(parts, "critical "+w.Kind)
			case w.Serious:
				parts = append(parts, "serious "+w.Kind)
			default:
				parts = append(parts, w.Kind)
			}
		}
		for _, f := range j.Failures {
			harm := []string{"not tried"}
			for _, c := range j.Cases {
				if c.Case == f.Worst {
					harm = describeHarm(c.Reason, c.DelaySeconds, f.Consequences)
				}
			}
			failures = append(failures, newVerdict(failurePrefix+f.Name, harm))
		}
	}
	searched := verdict{"whatif searches", fmt.Sprint(len(failures) > 0)}
	return append([]verdict{newVerdict(strings.Join(args, " "), parts), searched}, failures...)
}

// describeHarm returns the ending and the delay of a failure's worst case, and the consequences of all its cases.
func describeHarm(reason string, delay float64, consequences []string) []string {
	if reason == "" {
		reason = "unfinished"
	}
	if delay > 0 {
		reason += " " + seconds(delay) + " later"
	}
	return append([]string{reason}, consequences...)
}
