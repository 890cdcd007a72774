package forecast

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// maxListed is how many pods, Jobs or runs the text lists.
const maxListed = 4

// A rank is the position of a paragraph in the text.
type rank int

const (
	ongoing rank = iota // trouble that still lasts
	failed
	notable // earlier trouble, or a state that may be intended
	unseen  // the input has no pods of the Job; from here on, the objects of a rank share a line
	running
	scheduled
	completed
)

// sharesLine reports whether the objects of this rank are listed in one line, because they show no trouble.
func (r rank) sharesLine() bool { return r >= unseen }

// sharedWords holds the words that follow the number of objects in a shared line.
var sharedWords = map[rank]string{
	unseen:    "Jobs may be running or stuck, and the input has no pods to tell which",
	running:   "Jobs are running without a failure",
	scheduled: "CronJobs are on schedule",
	completed: "Jobs completed",
}

// A place says where the text shows a Job or CronJob.
type place struct {
	rank  rank
	at    time.Time // orders the objects of one rank, latest first
	cause string    // if not empty, objects of one kind and rank with this cause share a paragraph
	brief string    // follows the name in a list of healthy objects
}

// causeKey returns a string that is equal for causes that may share a paragraph, or "" if c is empty.
func causeKey(c diagnosis.Cause) string {
	if c.Kind == "" {
		return ""
	}
	return fmt.Sprintln(c.Kind, c.ExitCode, c.Container, c.Detail, c.Gist())
}

// A paragraph describes one object, or several objects of one kind that have the same topic.
type paragraph struct {
	place
	kind  string
	names []string // of all its objects
	// explanation and nextStep are from the first object.
	explanation []string
	nextStep    string
}

// A topic is what the objects in one paragraph have in common.
type topic struct {
	rank        rank
	kind, cause string
}

// String returns the text of the forecast, as Text(false, nil) does.
func (f *Forecast) String() string { return f.Text(false, nil) }

// Text returns the forecast for people, with trouble first. Unless all is set, objects with the same cause share a paragraph,
// and healthy objects share a line. wrap, if not nil, is applied to every line except the commands, which must stay whole.
func (f *Forecast) Text(all bool, wrap func(line string) string) string {
	if f == nil {
		return ""
	}
	paragraphs := f.paragraphs()
	if !all {
		paragraphs = mergeByTopic(paragraphs)
	}
	if f.dependsOnNow() {
		paragraphs = append(paragraphs, paragraph{explanation: []string{f.describeNow()}})
	}
	var texts []string
	for _, p := range paragraphs {
		l := f.linesOf(p)
		if wrap != nil {
			l = legible.Each(l, wrap)
		}
		text := strings.Join(l, "\n")
		if p.nextStep != "" {
			text += "\nNext: " + p.nextStep
		}
		texts = append(texts, text)
	}
	return cmp.Or(strings.Join(texts, "\n\n"), "There are no Jobs or CronJobs in the input.")
}

// linesOf returns the lines of a paragraph, without its next step.
func (f *Forecast) linesOf(p paragraph) (l lines) {
	if len(p.names) <= 1 {
		return p.explanation
	}
	if p.rank.sharesLine() {
		l.add("%d %s: %s.", len(p.names), sharedWords[p.rank], listOf(p.names, maxListed))
		if p.rank == unseen && !f.live {
			l.add("To export the pods too, use %s.", command)
		}
		return l
	}
	others := p.names[1:]
	l = slices.Clone(p.explanation)
	l.add("The same cause affects %s: %s.", legible.Count(len(others), "more "+p.kind), listOf(others, 2*maxListed))
	return l
}

// listOf joins names with commas. If there are more than limit, it only counts the rest.
func listOf(names []string, limit int) string {
	return strings.Join(legible.Items(names, limit), ", ")
}

// paragraphs returns a paragraph for each Job and CronJob, ordered by rank and then latest first.
func (f *Forecast) paragraphs() []paragraph {
	var list []paragraph
	for _, j := range f.Jobs {
		list = append(list, f.paragraphOf(job.Kind, j.Namespace, j.Name, j.Explanation, j.NextStep))
	}
	for _, j := range slices.Concat(f.MissingJobs, f.DeletedJobs) {
		list = append(list, f.paragraphOf(job.Kind, j.Namespace, j.Name, j.Explanation, j.NextStep))
	}
	for _, c := range f.CronJobs {
		list = append(list, f.paragraphOf(cronjob.Kind, c.Namespace, c.Name, c.Explanation, c.NextStep))
	}
	slices.SortStableFunc(list, func(a, b paragraph) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), b.at.Compare(a.at))
	})
	return list
}

// paragraphOf returns the paragraph that describes one object.
func (f *Forecast) paragraphOf(kind, namespace, name string, explanation []string, nextStep string) paragraph {
	p := f.places[objectKey{kind: kind, namespace: namespace, name: name}]
	listedName := displayName(namespace, name) + p.brief
	return paragraph{place: p, kind: kind, names: []string{listedName}, explanation: explanation, nextStep: nextStep}
}

// mergeByTopic keeps the first paragraph on each topic, and adds to it the names from the later ones.
func mergeByTopic(paragraphs []paragraph) (merged []paragraph) {
	first := map[topic]int{} // the index in merged of the paragraph on each topic
	for _, p := range paragraphs {
		t, canShare := p.topic()
		if i, exists := first[t]; exists && canShare {
			merged[i].names = append(merged[i].names, p.names...)
			continue
		}
		first[t] = len(merged)
		merged = append(merged, p)
	}
	return merged
}

// topic returns the paragraph's topic. canShare is false for trouble without a known cause, which
// keeps its own paragraph.
func (p paragraph) topic() (t topic, canShare bool) {
	if p.rank.sharesLine() {
		return topic{rank: p.rank, kind: p.kind}, true
	}
	return topic{rank: p.rank, kind: p.kind, cause: p.cause}, p.cause != ""
}

// dependsOnNow reports whether the text describes anything but finished Jobs.
func (f *Forecast) dependsOnNow() bool {
	if len(f.CronJobs) > 0 || len(f.MissingJobs) > 0 {
		return true
	}
	return slices.ContainsFunc(f.Jobs, func(j Job) bool { return !j.Finished })
}

// describeNow returns the line that says which time the forecast takes as the present.
func (f *Forecast) describeNow() string {
	asOf := "The forecast is as of " + f.Now.Format(time.RFC3339) + "."
	switch {
	case !f.NowInferred:
		return asOf
	case f.live:
		return asOf + " That is the latest time in the cluster, whose clock is ahead of this computer's."
	}
	return asOf + " That is the latest time in the input; for the current time, use --now now."
}
