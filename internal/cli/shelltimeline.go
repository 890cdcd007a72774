package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
)

// maxShellRevisions bounds the memory that the shell uses for a timeline that nobody may ask for.
const maxShellRevisions = 100_000

// record keeps the history of a new cluster for the command timeline.
func (sh *shell) record(c *sim.Cluster) {
	recorder, revisions := timeline.Record(c), 0
	sh.recorder = recorder
	c.Watch(func(sim.WatchEvent) {
		if revisions++; revisions%maxShellRevisions == 0 {
			// A Recorder watches as long as its cluster exists, so empty it again and again.
			*recorder, sh.recorder = timeline.Recorder{}, nil
		}
	})
}

// timeline draws the history of the cluster into the named file, or as text if the name is empty.
func (sh *shell) timeline(name string) error {
	name = cmp.Or(strings.Trim(name, `'"`), "-")
	if err := checkPicture(name); err != nil {
		return fmt.Errorf("timeline: %w", err)
	}
	switch {
	case sh.session.Cluster() == nil:
		return errors.New("timeline: nothing has happened yet; create a Job and let time pass")
	case sh.recorder == nil:
		return fmt.Errorf("timeline: the shell draws at most %d changes; use jobsim run FILE --timeline -", maxShellRevisions)
	}
	kind := pictureFile
	kind.flag = "timeline"
	if err := (output{path: name}).spare(kind, nil); err != nil {
		return err
	}
	return writePicture(sh.recorder.Picture(), name, screenOf(sh.env.stdout.to).text(), sh.env.stdout)
}
