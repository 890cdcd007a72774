package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim"
)

const (
	nextSlots   = 10 // of the beginning that are shown
	maxOddSlots = 20 // that are shown, except as JSON
	// maxOddInJSON is how many odd slots -o json lists: they stay in memory until the end.
	maxOddInJSON = 10_000
	// onTime is how long after its slot a Job may be created without being late.
	onTime = time.Second
)

// cronReport is what became of the slots of one CronJob.
type cronReport struct {
	CronJob   string                    `json:"cronJob"`
	Schedule  string                    `json:"schedule"`
	TimeZone  string                    `json:"timeZone"`
	Policy    cronjob.ConcurrencyPolicy `json:"concurrencyPolicy"`
	From      time.Time                 `json:"from"`
	To        time.Time                 `json:"to"`
	Simulated bool                      `json:"simulated"`
	// Never is whether the schedule has no slot at all. Where it has none in this
	// time, After is the first one after it.
	Never    bool                        `json:"never,omitempty"`
	After    *time.Time                  `json:"after,omitempty"`
	Slots    int                         `json:"slots"`
	Outcomes map[cronjob.SlotOutcome]int `json:"outcomes"`
	Results  map[sim.SlotResult]int      `json:"results,omitempty"`
	Late     int                         `json:"late"`
	Odd      []cronLine                  `json:"odd"`
	OddSlots int                         `json:"oddSlots"`
	Next     []cronLine                  `json:"next"`
	// ShortestGap and LongestGap are between two Jobs, from one's creation to
	// that of the next.
	ShortestGap *gap `json:"shortestGap,omitempty"`
	LongestGap  *gap `json:"longestGap,omitempty"`
	// Overlapping counts Jobs that were created while others ran, and MostAtOnce
	// is how many ran at most.
	Overlapping int `json:"overlapping"`
	MostAtOnce  int `json:"mostAtOnce"`

	of     *cronjob.CronJob
	output string
	last   time.Time // the latest creation
	// out takes the report, if it is text: standard output, or kept until the reports before
	// it are written.
	out    io.Writer
	kept   bytes.Buffer
	isNext bool // after another
}

// gap is the time between two Jobs.
type gap struct {
	Length string    `json:"length"`
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`

	length time.Duration
}

// cronLine is one slot as it is shown.
type cronLine struct {
	Time    time.Time           `json:"time"`
	Outcome cronjob.SlotOutcome `json:"outcome"`
	Start   *time.Time          `json:"start,omitempty"`
	Job     string              `json:"job,omitempty"`
	Result  sim.SlotResult      `json:"result,omitempty"`
	End     *time.Time          `json:"end,omitempty"`
	Why     []string            `json:"why,omitempty"`
}

func newCronReport(cj *cronjob.CronJob, from time.Time, d time.Duration, simulated bool, output string) *cronReport {
	zone := "UTC"
	if cj.Spec.TimeZone != nil {
		zone = *cj.Spec.TimeZone
	}
	return &cronReport{
		CronJob: cj.Namespace + "/" + cj.Name, Schedule: cj.Spec.Schedule, TimeZone: zone, Policy: cj.Spec.ConcurrencyPolicy,
		From: from, To: from.Add(d), Simulated: simulated, of: cj, output: output,
		Outcomes: map[cronjob.SlotOutcome]int{}, Results: map[sim.SlotResult]int{}, Odd: []cronLine{}, Next: []cronLine{},
	}
}

// findFirst says of a CronJob without slots that it never has one, or which is the first in the ten
// years that follow.
func (r *cronReport) findFirst() error {
	if r.Slots > 0 {
		return nil
	}
	slots, err := cronjob.Controller{}.Slots(r.of, cronjob.Interval{From: r.From, To: r.To.AddDate(10, 0, 0)})
	if errors.Is(err, cronjob.ErrNoSlots) {
		r.Never = true
		return nil
	}
	if err != nil {
		return err
	}
	for s := range slots {
		if s.Outcome != cronjob.SlotIsLeftOut {
			r.After = &s.Time
			return nil
		}
	}
	return nil
}

// add counts a slot, and keeps it if it is to be shown: a year may have half a million.
func (r *cronReport) add(s sim.Slot) {
	r.Slots++
	r.Outcomes[s.Outcome]++
	if s.Result != "" {
		r.Results[s.Result]++
	}
	if isLate(&s) {
		r.Late++
	}
	if !s.Start.IsZero() {
		r.measure(&s)
	}
	why := remarks(&s)
	isOdd, isNext := len(why) > 0, len(r.Next) < nextSlots
	if isOdd {
		r.OddSlots++
	}
	isShown := isOdd && (len(r.Odd) < maxOddSlots || r.output == "json" && len(r.Odd) < maxOddInJSON)
	if r.output == "wide" || !isNext && !isShown {
		return
	}
	line := lineOf(s, why)
	if isNext {
		r.Next = append(r.Next, line)
	}
	if isShown {
		r.Odd = append(r.Odd, line)
	}
}

// measure follows the gaps and overlaps of Jobs.
func (r *cronReport) measure(s *sim.Slot) {
	r.MostAtOnce = max(r.MostAtOnce, s.Overlaps+1)
	if s.Overlaps > 0 {
		r.Overlapping++
	}
	if !r.last.IsZero() {
		length := s.Start.Sub(r.last)
		if r.LongestGap == nil || length > r.LongestGap.length {
			r.LongestGap = newGap(r.last, s.Start)
		}
		if r.ShortestGap == nil || length < r.ShortestGap.length {
			r.ShortestGap = newGap(r.last, s.Start)
		}
	}
	r.last = s.Start
}

func newGap(from, to time.Time) *gap {
	length := to.Sub(from)
	return &gap{Length: length.String(), From: from, To: to, length: length}
}

func isLate(s *sim.Slot) bool { return !s.Start.IsZero() && s.Start.Sub(s.Time) > onTime }

func lineOf(s sim.Slot, why []string) cronLine {
	line := cronLine{Time: s.Time, Outcome: s.Outcome, Job: s.Job, Result: s.Result, Why: why}
	if !s.Start.IsZero() {
		line.Start = &s.Start
	}
	if !s.End.IsZero() {
		line.End = &s.End
	}
	return line
}

// outcomeRemarks say why a slot has no Job.
var outcomeRemarks = map[cronjob.SlotOutcome]string{
	cronjob.SlotMissesDeadline: "startingDeadlineSeconds is too short",
	cronjob.SlotIsSuperseded:   "a later slot had come by then",
	cronjob.SlotIsInvalid:      "after a clock change the controller takes the schedule for invalid, until the CronJob is edited",
	cronjob.SlotIsLeftOut:      "a clock change leaves it out",
	cronjob.SlotIsSuspended:    "the CronJob is suspended",
	cronjob.SlotIsForbidden:    "the Job before it was active",
	cronjob.SlotNameIsTaken:    "another Job has the name of its Job: those of one minute share it",
	cronjob.SlotIsDeleted:      "the CronJob was being deleted",
	cronjob.SlotFails:          "the Job could not be created",
	sim.SlotIsUnseen:           "the controller has not looked at it",
	sim.SlotIsDropped:          "the schedule was edited",
}

// resultRemarks are about Jobs that did not complete.
var resultRemarks = map[sim.SlotResult]string{
	sim.SlotFailed:     "the Job failed",
	sim.SlotReplaced:   "the Job was replaced by the next",
	sim.SlotDeleted:    "the Job was deleted",
	sim.SlotUnfinished: "the Job had not ended",
}

// remarks are what is odd about a slot; none: nothing is.
func remarks(s *sim.Slot) (list []string) {
	if s.Outcome != cronjob.SlotRuns {
		list = append(list, outcomeRemarks[s.Outcome])
	}
	if s.Repeated {
		list = append(list, "the clocks were put back and show this time again")
	}
	if s.Stray {
		list = append(list, "a clock change moved it: the schedule does not name this time")
	}
	if isLate(s) {
		list = append(list, "the Job came "+s.Start.Sub(s.Time).String()+" late")
	}
	if s.Overlaps > 0 {
		list = append(list, othersRan(s.Overlaps))
	}
	if text := resultRemarks[s.Result]; text != "" {
		list = append(list, text)
	}
	return list
}

func othersRan(n int) string {
	if n == 1 {
		return "another Job ran"
	}
	return fmt.Sprintf("%d other Jobs ran", n)
}

const slotTime = "Mon 2006-01-02 15:04:05 MST"

// outcomeOrder and resultOrder are the orders in which counts are shown.
var (
	outcomeOrder = []cronjob.SlotOutcome{
		cronjob.SlotRuns, cronjob.SlotIsForbidden, cronjob.SlotNameIsTaken, cronjob.SlotMissesDeadline, cronjob.SlotIsSuperseded, cronjob.SlotFails,
		cronjob.SlotIsInvalid, cronjob.SlotIsLeftOut, cronjob.SlotIsSuspended, cronjob.SlotIsDeleted, sim.SlotIsUnseen, sim.SlotIsDropped,
	}
	resultOrder = []sim.SlotResult{sim.SlotCompleted, sim.SlotFailed, sim.SlotReplaced, sim.SlotDeleted, sim.SlotUnfinished}
)

// begin writes the head of a report as text. With a line for each slot these come next, as
// they are known: there may be half a million.
func (r *cronReport) begin(w io.Writer) {
	if r.output == "json" {
		return
	}
	if r.isNext {
		fmt.Fprintln(w)
	}
	source := "from the schedule alone"
	if r.Simulated {
		source = "simulated"
	}
	fmt.Fprintf(w, "cronjob %s: %q in %s, %s\n", r.CronJob, r.Schedule, r.TimeZone, r.Policy)
	fmt.Fprintf(w, "%s to %s, %s\n\n", r.From.Format(time.RFC3339), r.To.Format(time.RFC3339), source)
}

// end writes the rest of it.
func (r *cronReport) end(w io.Writer) {
	if r.output == "json" {
		return
	}
	if r.output == "wide" && r.Slots > 0 {
		fmt.Fprintln(w)
	}
	r.writeCounts(w)
	if r.Slots == 0 {
		return
	}
	r.writeGaps(w)
	if r.output == "wide" {
		return
	}
	fmt.Fprintf(w, "\nThe first %d:\n", len(r.Next))
	writeLines(w, r.Next)
	if r.OddSlots == 0 {
		return
	}
	fmt.Fprintln(w, "\nOdd slots:")
	writeLines(w, r.Odd)
	if more := r.OddSlots - len(r.Odd); more > 0 {
		fmt.Fprintf(w, "and %d more: see -o wide\n", more)
	}
}

func (r *cronReport) writeCounts(w io.Writer) {
	fmt.Fprint(w, legible.Count(r.Slots, "slot"))
	between := ": "
	for _, o := range outcomeOrder {
		if n := r.Outcomes[o]; n > 0 {
			fmt.Fprintf(w, "%s%d %s", between, n, o)
			between = ", "
		}
	}
	switch {
	case r.Never:
		fmt.Fprint(w, ": the schedule never fires")
	case r.After != nil:
		fmt.Fprint(w, ": the first one is after that, ", r.After.Format(slotTime))
	}
	fmt.Fprintln(w)
	if r.Simulated {
		fmt.Fprint(w, legible.Count(r.Outcomes[cronjob.SlotRuns], "Job"))
		for _, result := range resultOrder {
			if n := r.Results[result]; n > 0 {
				fmt.Fprintf(w, ", %d %s", n, result)
			}
		}
		fmt.Fprintln(w)
	}
	if r.Late > 0 {
		fmt.Fprintf(w, "%s more than %s late\n", legible.Count(r.Late, "Job"), onTime)
	}
}

func (r *cronReport) writeGaps(w io.Writer) {
	if r.LongestGap != nil {
		fmt.Fprintf(w, "gaps between Jobs: %s to %s, the longest until %s\n", r.ShortestGap.length, r.LongestGap.length, r.LongestGap.To.Format(slotTime))
	}
	switch {
	case r.Overlapping > 0:
		fmt.Fprintf(w, "overlaps: %s created while others ran; at most %d ran at once\n", legible.Count(r.Overlapping, "Job"), r.MostAtOnce)
	case r.Results[sim.SlotReplaced] > 0:
		fmt.Fprintf(w, "overlaps: no two Jobs at once, but the pods of the %d that were replaced go on while they stop\n", r.Results[sim.SlotReplaced])
	case r.Simulated:
		fmt.Fprintln(w, "overlaps: none")
	}
}

func writeLines(w io.Writer, lines []cronLine) {
	for _, l := range lines {
		writeLine(w, l)
	}
}

func writeLine(w io.Writer, l cronLine) {
	outcome := string(l.Outcome)
	if l.Result != "" {
		outcome += ", " + string(l.Result)
	}
	text := fmt.Sprintf("  %-27s  %-15s  %s", l.Time.Format(slotTime), outcome, strings.Join(l.Why, "; "))
	fmt.Fprintln(w, strings.TrimRight(text, " "))
}
