package explore_test

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	_ "github.com/jobsim/jobsim/internal/dev/seed"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestMomentsCountFromTheStartOfTheCluster(t *testing.T) {
	backup := job.New("backup", "x")
	everyFiveMinutes := cronjob.New("backup", "*/5 * * * *", backup)
	for name, c := range map[string]struct {
		object                         jobsim.Object
		caseName                       string
		wantDescription, wantExplained string
	}{
		"a CronJob's drain": {
			object:          everyFiveMinutes,
			caseName:        "drain@7m31s+ignore-sigterm",
			wantDescription: "At 12m31s, when the Job is 7m31s old, a node is drained",
			wantExplained:   "both ran from 12m41s to 13m;",
		},
		"a Job's drain": {
			object:          backup,
			caseName:        "drain@7m31s+ignore-sigterm",
			wantDescription: "At 7m31s, a node is drained",
			wantExplained:   "both ran from 7m41s to 8m;",
		},
		"a CronJob's lost node": {
			object:          everyFiveMinutes,
			caseName:        "node-gone@1s",
			wantDescription: "At 5m1s, when the Job is 1s old, a node is lost for good",
			wantExplained:   "started at 10m52s,",
		},
		"a Job's lost node": {
			object:          backup,
			caseName:        "node-gone@1s",
			wantDescription: "At 1s, a node is lost for good",
			wantExplained:   "started at 5m52s,",
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, r := replay(t, c.caseName, sim.Config{Workload: workload.MustParseRun("succeed after 8m")}, c.object)
			assert.Contains(t, r.Description, c.wantDescription)
			assert.Contains(t, r.Outcomes[0].Result.String(), c.wantExplained)
		})
	}
}

// TestSentencesAgreeWithTheTimeline disrupts random Jobs and CronJobs. Each moment and each count of failed pods in a
// case's description and explanation must agree with the case's timeline.
func TestSentencesAgreeWithTheTimeline(t *testing.T) {
	t.Run("every check is used", func(t *testing.T) {
		var sentences strings.Builder
		for seed := range 150 {
			sentences.WriteString(lessons.Example(seed).check(t))
		}
		for pattern := range timelineChecks {
			assert.True(t, pattern.MatchString(sentences.String()), "nothing matched %s, so its check is idle", pattern)
		}
	})
	t.Run("random lessons", rapid.MakeCheck(func(t *rapid.T) { lessons.Draw(t, "lesson").check(t) }))
}

// A lesson is one case of a Job or CronJob.
type lesson struct {
	job *job.Job
	// schedule is empty for a Job. startsAt is when the Job or the CronJob is created.
	schedule string
	startsAt time.Duration
	do       string
	failure  string
	// age is the Job's age at the failure.
	age            time.Duration
	ignoresSIGTERM bool
}

var lessons = rapid.Custom(func(t *rapid.T) lesson {
	j := job.New("j", "x").WithBackoffLimit(rapid.Int32Range(0, 4).Draw(t, "limit")).
		WithCompletions(rapid.Int32Range(1, 3).Draw(t, "completions")).WithParallelism(rapid.Int32Range(1, 3).Draw(t, "parallelism"))
	if rapid.Bool().Draw(t, "has a deadline") {
		j = j.WithActiveDeadlineSeconds(rapid.Int64Range(70, 900).Draw(t, "deadline"))
	}
	j.Spec.PodReplacementPolicy = new(rapid.SampledFrom([]job.PodReplacementPolicy{job.ReplaceTerminatingOrFailed, job.ReplaceFailed}).Draw(t, "replacement"))
	return lesson{
		job:            j,
		schedule:       rapid.SampledFrom([]string{"", "*/5 * * * *", "0 2 * * *"}).Draw(t, "schedule"),
		startsAt:       rapid.SampledFrom([]time.Duration{0, 90 * time.Second}).Draw(t, "start"),
		do:             rapid.SampledFrom([]string{"succeed after 1m", "succeed after 8m", "fail x2 after 1m, succeed after 2m", "fail after 1m"}).Draw(t, "do"),
		failure:        rapid.SampledFrom([]string{"drain", "node-gone", "lose-node", "delete", "preempt", "evict", "oom"}).Draw(t, "failure"),
		age:            time.Duration(rapid.IntRange(1, 59).Draw(t, "age")) * time.Second,
		ignoresSIGTERM: rapid.Bool().Draw(t, "ignores SIGTERM"),
	}
})

// check runs the lesson, and compares its sentences with its timeline. It returns the sentences.
func (l lesson) check(t rapid.TB) string {
	name := fmt.Sprintf("%s@%s", l.failure, l.age)
	if l.ignoresSIGTERM {
		name += "+ignore-sigterm"
	}
	var object jobsim.Object = l.job
	if l.schedule != "" {
		object = cronjob.New("j", l.schedule, l.job)
	}
	var picture *timeline.Picture
	run := func(trial *explore.Trial) error {
		c, err := sim.New(trial.Config(sim.Config{Workload: workload.MustParseRun(l.do), DetectEndlessRetries: true}))
		require.NoError(t, err)
		recorder := timeline.Record(c)
		require.NoError(t, c.RunFor(l.startsAt))
		require.NoError(t, c.Create(object))
		_, err = trial.Finish()
		picture = recorder.Picture()
		return err
	}
	report, err := explore.Search{Disruptions: explore.All(), Case: name, Run: run, Workers: 1}.Explore(context.Background())
	require.NoError(t, err)
	r := report.Results[0]
	require.NoError(t, r.Err)

	result := r.Outcomes[0].Result
	d := chartOf(t, picture.Groups[0], result.Name)
	d.lesson, d.sentences = l, r.Description+"\n"+result.String()+"\n"
	unchecked := d.sentences
	for pattern, check := range timelineChecks {
		for _, match := range pattern.FindAllStringSubmatch(d.sentences, -1) {
			check(d, match)
			unchecked = strings.Replace(unchecked, match[0], "", 1)
		}
	}
	require.NotRegexp(t, `(?i)\b(at|from|until|between) \d`, unchecked, "a moment has no check")
	d.checkFailedPods()
	return d.sentences
}

// A chart holds what a timeline shows about one Job, beside the sentences about that Job.
type chart struct {
	lesson
	t         rapid.TB
	sentences string
	summary   string
	pods      []timeline.Pod
	// runs holds the run of each pod's only container, by the pod's name.
	runs       map[string]timeline.Span
	wasDeleted map[string]bool
	marks      []timeline.Mark
	// saidFailed adds up the failed pods in the sentences. saidInAll is the stated total of failed pods, or 0.
	saidFailed, saidInAll int
}

func chartOf(t rapid.TB, g timeline.Group, jobName string) *chart {
	c := &chart{t: t, summary: g.Summary, runs: map[string]timeline.Span{}, wasDeleted: map[string]bool{}}
	runKinds := []timeline.Kind{timeline.Running, timeline.RunSucceeded, timeline.RunFailed, timeline.RunStopped}
	for _, lane := range append(g.Lanes, g.Own) {
		if g.Kind == cronjob.Kind && lane.Name != jobName {
			continue
		}
		c.pods, c.marks = append(c.pods, lane.Pods...), append(c.marks, lane.Marks...)
		for _, s := range lane.Spans {
			if slices.Contains(runKinds, s.Kind) {
				c.runs[s.Pod] = s
			} else if s.Kind == timeline.Grace {
				c.wasDeleted[s.Pod] = true
			}
		}
	}
	require.NotEmpty(t, c.pods)
	return c
}

// isAt reports whether a time in a sentence is the given time. Sentences round times, and a pod's status cuts them to seconds.
func (c *chart) isAt(said string, shown time.Duration) bool {
	d, err := time.ParseDuration(said)
	require.NoError(c.t, err)
	return (d - shown).Abs() <= time.Second
}

func (c *chart) require(agrees bool, what string) {
	require.True(c.t, agrees, "the timeline disagrees about %s:\n%s%s\n%v", what, c.sentences, c.summary, c.pods)
}

// created returns when the Job was created. Its first pod follows at once.
func (c *chart) created() time.Duration { return c.pods[0].From }

// replacementFrom returns the run of another pod that starts at the given time.
func (c *chart) replacementFrom(said, oldPod string) timeline.Span {
	var longest timeline.Span
	for name, run := range c.runs {
		if name != oldPod && c.isAt(said, run.From) && run.To >= longest.To {
			longest = run
		}
	}
	c.require(longest.Pod != "", "the start of the replacement")
	return longest
}

// count returns the number of pods with the result.
func (c *chart) count(result timeline.Result) int {
	return len(slices.DeleteFunc(slices.Clone(c.pods), func(p timeline.Pod) bool { return p.Result != result }))
}

var countedWhileTerminating = regexp.MustCompile(`(\d+) counted as failed while terminating`)

// failedPods returns the least and the most pods that the timeline shows as counting as failed. A Job's summary also
// counts the terminating pods. A CronJob's summary does not, so each of the Job's deleted or lost pods may count.
func (c *chart) failedPods() (least, most int) {
	failed := c.count(timeline.Failed)
	if match := countedWhileTerminating.FindStringSubmatch(c.summary); match != nil {
		failed += numberOrOne(match[1])
	}
	most = failed
	for _, p := range c.pods {
		isLost := p.Node == c.pods[0].Node && (c.failure == "node-gone" || c.failure == "lose-node")
		if c.schedule != "" && p.Result != timeline.Failed && (c.wasDeleted[p.Name] || isLost) {
			most++
		}
	}
	return failed, most
}

// checkFailedPods compares the total of failed pods that a reader takes from the sentences, if any, with the timeline's.
func (c *chart) checkFailedPods() {
	least, most := c.failedPods()
	said := cmp.Or(c.saidInAll, c.saidFailed)
	c.require(said == 0 || least <= said && said <= most, "the failed pods")
}

// numberOrOne returns the number in a match, or 1 if the sentence names a single pod instead.
func numberOrOne(match string) int {
	if n, err := strconv.Atoi(match); err == nil {
		return n
	}
	return 1
}

var timelineChecks = map[*regexp.Regexp]func(c *chart, m []string){
	regexp.MustCompile(`(?m)^At (\S+), a `): func(c *chart, m []string) {
		c.require(c.isAt(m[1], c.created()+c.age) && c.isAt(m[1], c.age), "the failure of a Job that starts with the cluster")
	},
	regexp.MustCompile(`(?m)^At (\S+), when the Job is (\S+) old, `): func(c *chart, m []string) {
		c.require(c.isAt(m[1], c.created()+c.age) && c.isAt(m[2], c.age) && c.created() > 0, "the failure of a later Job")
	},
	regexp.MustCompile(`(?m)^Job \S+ (?:completed|failed) after ([^\s:,]+)`): func(c *chart, m []string) {
		i := slices.IndexFunc(c.marks, func(m timeline.Mark) bool { return m.Kind == timeline.MarkComplete || m.Kind == timeline.MarkFailed })
		c.require(i >= 0 && c.isAt(m[1], c.marks[i].At-c.created()), "the Job's end")
	},
	regexp.MustCompile(`Pod (\S+) and its replacement both ran from (\S+) to ([^\s,;]+)`): func(c *chart, m []string) {
		c.require(c.isAt(m[3], min(c.runs[m[1]].To, c.replacementFrom(m[2], m[1]).To)), "the end of the overlap")
	},
	regexp.MustCompile(`The replacement of pod (\S+) started at (\S+),`): func(c *chart, m []string) { c.replacementFrom(m[2], m[1]) },
	regexp.MustCompile(`(?m)^(?:Pod \S+|(\d+) (?:more )?pods?) failed\b`): func(c *chart, m []string) {
		c.saidFailed += numberOrOne(m[1])
	},
	regexp.MustCompile(`With (\d+) failed pods?, the Job exceeded`): func(c *chart, m []string) {
		_, most := c.failedPods()
		c.require(numberOrOne(m[1]) <= most, "the failures at the limit")
	},
	regexp.MustCompile(`so (\d+) pods count as failed`): func(c *chart, m []string) { c.saidInAll = numberOrOne(m[1]) },
	regexp.MustCompile(`(\d+) pods ran to exit code 0 .*?(?:; (\d+) pods? exited unseen.*)?\.\n`): func(c *chart, m []string) {
		unseen, _ := strconv.Atoi(m[2]) // 0 if there is no such clause
		c.require(numberOrOne(m[1])-unseen <= c.count(timeline.Succeeded), "the pods that were seen to succeed")
	},
}
