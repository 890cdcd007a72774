package oddscmd_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestNoteOnTheRateLimit(t *testing.T) {
	const (
		wide    = "completions: 10000, parallelism: 1000,"
		narrow  = "completions: 1000, parallelism: 100,"
		hurried = "completions: 2000, parallelism: 500, activeDeadlineSeconds: 120,"
		short   = "completions: 400, parallelism: 400,"
	)
	simulating := []string{"run", "sweep --runs 2 --vary backoffLimit=5,6", "bounds"}
	all := append([]string{"choose --want 0.1 --runs 2"}, simulating...)
	for _, c := range []struct {
		spec, do string
		commands []string
		want     string
	}{
		{wide, "succeed after 30s", all, "10000 pods need at least 16m38s;"},
		{hurried, "succeed after 10s", simulating, "2000 pods need at least 3m18s, which exceeds the deadline;"},
		{wide, "fail after 5s", []string{"run", "sweep --runs 2"}, "1000 pods need at least 1m38s;"},
		{wide + "ttlSecondsAfterFinished: 0,", "fail after 5s", []string{"run"}, "1000 pods"},
		{hurried, "1% hang else succeed after 10s", []string{"bounds"}, "2000 pods"},
		{short, "succeed after 5s", []string{"sweep --runs 2 --vary deadline=60,30"}, "exceeds the deadline"},
		{short, "succeed after 5s", all, ""},
		{narrow, "succeed after 60s", all, ""},
		{wide, "hang", simulating, ""},
	} {
		for _, command := range c.commands {
			_, _, stderr := clitest.OnFile(t, clitest.PayJob(c.spec), append(strings.Fields(command), "--do", c.do)...)
			notes := regexp.MustCompile(`Note: .*rate limit`).FindAllString(stderr, -1)
			about := command + " " + c.spec + c.do + "\n" + stderr
			if c.want == "" {
				assert.Empty(t, notes, about)
			} else if assert.Len(t, notes, 1, about) {
				assert.Contains(t, notes[0], c.want, about)
				assert.LessOrEqual(t, len(strings.Fields(notes[0])), 40)
			}
		}
	}
}
