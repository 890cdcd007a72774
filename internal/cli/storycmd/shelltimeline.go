package storycmd

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
)

// maxShellRevisions limits how many object changes the shell records for the timeline command,
// which the user may never run.
const maxShellRevisions = 100_000

// record starts recording the history of a new cluster for the timeline command.
func (sh *shell) record(c *sim.Cluster) {
	recorder, revisions := timeline.Record(c), 0
	sh.recorder = recorder
	c.Watch(func(sim.WatchEvent) {
		if revisions++; revisions%maxShellRevisions == 0 {
			// A Recorder cannot be stopped, so free its memory each time it reaches the limit.
			*recorder, sh.recorder = timeline.Recorder{}, nil
		}
	})
}

// timeline draws the history of the cluster into the named file, or as text if the name is empty.
func (sh *shell) timeline(name string) error {
	name = cmp.Or(strings.Trim(name, `'"`), "-")
	if err := cmdoutput.CheckPicture(name); err != nil {
		return fmt.Errorf("timeline: %w", err)
	}
	switch {
	case sh.session.Cluster() == nil:
		return errors.New("timeline: nothing has happened yet; create a Job and let time pass")
	case sh.recorder == nil:
		return fmt.Errorf("timeline: the shell draws at most %d changes; use jobsim run FILE --timeline -", maxShellRevisions)
	}
	kind := cmdoutput.PictureFile
	kind.Flag = "timeline"
	if err := (cmdoutput.Output{Path: name}).Spare(kind, nil); err != nil {
		return err
	}
	return cmdoutput.WritePicture(sh.recorder.Picture(), name, cmdutil.ScreenOf(sh.env.Stdout.To).Text(), sh.env.Stdout)
}
