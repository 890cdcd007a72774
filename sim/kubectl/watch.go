package kubectl

import (
	"errors"
	"io"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// A Watch prints the output of kubectl get -w for one kind: a table of the existing objects, then a
// row each time an object changes. It prints a row even if no column has changed, and a final row
// when an object is deleted.
//
// Use [NewWatch] to create a Watch. It is not safe for concurrent use.
type Watch struct {
	w       io.Writer
	options TableOptions
	tabs    *tabber
}

// NewWatch returns a Watch that prints to w.
func NewWatch(w io.Writer, o TableOptions) *Watch {
	return &Watch{w: w, options: o, tabs: newTabber(w, o)}
}

var errZeroWatch = errors.New("kubectl: the Watch is not initialized: create it with NewWatch")

// Rows prints a row for each object, with ages as of the given time. Call it first with the
// existing objects, then with each object that changes. Columns grow as needed and never shrink.
func (w *Watch) Rows(now time.Time, objects ...jobsim.Object) error {
	switch {
	case w == nil || w.tabs == nil:
		return errZeroWatch
	case field.IsNil(w.w):
		return errNilWriter
	}
	t, err := tableOf(now, objects, w.options)
	if err != nil {
		return err
	}
	printed, err := t.write(w.tabs, w.options)
	if printed {
		w.options.NoHeaders = true
	}
	return err
}
