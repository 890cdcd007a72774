package oddscmd

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// progress reports how far a sweep is: in the status line on a terminal, and otherwise in a
// new line every two seconds, for logs.
type progress struct {
	env         *cmdutil.Environment
	title       string // prefix of each line
	began, next time.Time
	done        int64
}

func newProgress(e *cmdutil.Environment, title string) *progress {
	now := time.Now()
	return &progress{env: e, title: title, began: now, next: now.Add(cmdutil.ProgressEvery)}
}

func (p *progress) report(done, all int64) {
	now := time.Now()
	if done < p.done { // another sweep has begun
		p.began = now
	}
	p.done = done
	if now.Before(p.next) || now.Equal(p.began) {
		return
	}
	line := p.title + progressLine(done, all, now.Sub(p.began))
	if p.env.Status.To != nil {
		p.next = now.Add(cmdutil.ProgressEvery / 4)
		p.env.Status.Set(line)
		return
	}
	p.next = now.Add(cmdutil.ProgressEvery)
	fmt.Fprintln(p.env.Stderr, line)
}

// progressLine returns a line with the number of finished runs, the rate and the estimated
// remaining time.
func progressLine(done, all int64, took time.Duration) string {
	line := fmt.Sprintf("%d of %d runs (%d%%)", done, all, int64(float64(done)/float64(all)*100))
	if done == 0 {
		return fmt.Sprintf("%s after %s", line, took.Round(time.Second))
	}
	rate := float64(done) / took.Seconds()
	speed := fmt.Sprintf("%.0f a second", rate)
	if rate < 1 {
		speed = fmt.Sprintf("one in %s", (took / time.Duration(done)).Round(time.Second))
	}
	left := time.Duration(float64(all-done) / rate * float64(time.Second))
	return fmt.Sprintf("%s, %s, %s left", line, speed, left.Round(time.Second))
}
