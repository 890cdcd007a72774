package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestJournalTable(t *testing.T) {
	long := strings.Repeat("x", 68)
	for _, c := range []struct {
		name    string
		journal journal
		want    string
	}{
		{"empty", nil, ""},
		{"one time and pod", journal{{pod: "a", text: "starts"}, {pod: "a", text: "read"}}, "  0s  a  starts, read"},
		{"two pods", journal{{pod: "long", text: "starts"}, {pod: "a", text: "starts"}}, "  0s  long  starts\n  0s  a     starts"},
		{"two times", journal{{at: 90 * time.Second, pod: "a", text: "read"}, {at: time.Hour, pod: "a", text: "write"}},
			"  1m30s  a  read\n  1h     a  write"},
		{"70 bytes share a line", journal{{pod: "a", text: long}, {pod: "a", text: "yy"}}, "  0s  a  " + long + ", yy"},
		{"71 bytes do not", journal{{pod: "a", text: long}, {pod: "a", text: "yyy"}}, "  0s  a  " + long + "\n  0s  a  yyy"},
		{"a line break is escaped", journal{{pod: "a", text: "two\nlines"}}, `  0s  a  two\nlines`},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, c.journal.String())
		})
	}
}

// numberedEvents returns the events with the numbers first to last. Each needs a line of its own.
func numberedEvents(first, last int) journal {
	var j journal
	for i := first; i <= last; i++ {
		j = append(j, entry{pod: fmt.Sprintf("p%03d", i), text: "starts"})
	}
	return j
}

// numberedSteps is like numberedEvents, but returns steps.
func numberedSteps(first, last int) journal {
	j := numberedEvents(first, last)
	for i := range j {
		j[i].isStep = true
	}
	return j
}

func TestLongJournalLeavesOutSteps(t *testing.T) {
	events, steps := numberedEvents, numberedSteps
	more := func(n int) journal { return journal{{text: fmt.Sprintf("(%d more steps)", n)}} }
	for _, c := range []struct {
		name          string
		journal, want journal
	}{
		{"60 entries stay", steps(1, 60), steps(1, 60)},
		{"61 steps do not", steps(1, 61), slices.Concat(steps(1, 5), more(51), steps(57, 61))},
		{"events stay", events(1, 61), events(1, 61)},
		{"a series of 11 stays", slices.Concat(steps(1, 11), events(12, 61)), slices.Concat(steps(1, 11), events(12, 61))},
		{"a series of 12 does not", slices.Concat(steps(1, 12), events(13, 61)), slices.Concat(steps(1, 5), more(2), steps(8, 12), events(13, 61))},
		{"each series is shortened", slices.Concat(steps(1, 30), events(31, 31), steps(32, 70)),
			slices.Concat(steps(1, 5), more(20), steps(26, 30), events(31, 31), steps(32, 36), more(29), steps(66, 70))},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, c.journal.shortened())
		})
	}
}

func TestLongJournalLeavesOutLines(t *testing.T) {
	assert.Len(t, strings.Split(numberedEvents(1, 81).String(), "\n"), 81)
	want := numberedEvents(1, 40).String() + "\n            (2 more lines)\n" + numberedEvents(43, 82).String()
	assert.Equal(t, want, numberedEvents(1, 82).String())
}

func TestEqualRetriesShareALine(t *testing.T) {
	// tries returns n tries of those steps, a pause apart. A step that ends in ")" has failed.
	tries := func(n int, pause time.Duration, texts ...string) (j journal) {
		for i := range n {
			for _, text := range texts {
				j = append(j, entry{at: time.Duration(i) * pause, pod: "a", text: text, isStep: !strings.HasSuffix(text, ")")})
			}
		}
		return j
	}
	const second = time.Second
	for _, c := range []struct {
		name    string
		journal journal
		want    string
	}{
		{"one retry", tries(2, second, "get (503)"), "0s a get (503)|1s a get (503)"},
		{"two retries", tries(3, second, "get (503)"), "0s a get (503)|1s a 2 more times until 2s: get (503)"},
		{"no pause", tries(100, 0, "get (503)"), "0s a get (503)|0s a 99 more times until 0s: get (503)"},
		{"a poll", tries(61, second, "lock"), "0s a lock|1s a 60 more times until 1m: lock"},
		{"a transaction", tries(3, second, "begin", "add (FAILS)"), "0s a begin, add (FAILS)|1s a 2 more times until 2s: begin, add (FAILS)"},
		{"an ordinary loop", tries(3, time.Microsecond, "add"), "0s a add, add, add"},
		{"a success", append(tries(3, second, "get (503)"), entry{at: 3 * second, pod: "a", text: "get"}),
			"0s a get (503)|1s a 2 more times until 2s: get (503)|3s a get"},
		{"another pod", append(tries(2, second, "get (503)"), entry{at: second, pod: "b", text: "get (503)"}),
			"0s a get (503)|1s a get (503)|1s b get (503)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			lines := strings.ReplaceAll(c.journal.String(), "\n  ", "|")
			assert.Equal(t, c.want, strings.Join(strings.Fields(lines), " "))
		})
	}
}

func TestOpaqueCallsAreCounted(t *testing.T) {
	a, b := entry{pod: "a", text: "write", isOpaque: true}, entry{pod: "b", text: "write", isOpaque: true}
	j := journal{a, b, a, a, {pod: "b", text: "read"}, a}
	assert.Equal(t, "  0s  a  write (3 times)\n  0s  b  write, read\n  0s  a  write", j.String())
}
