package kubectl

import (
	"slices"
	"strconv"

	"github.com/jobsim/jobsim"
)

// dryRun is a value of the --dry-run flag.
type dryRun string

const (
	notDry dryRun = "none"
	// onClient means that nothing is sent to the API server.
	onClient dryRun = "client"
	// onServer means that the API server processes the request but does not store the result.
	onServer dryRun = "server"
)

// dryRunSuffixes holds the suffix that kubectl appends to messages such as "created" in each dry-run
// mode.
var dryRunSuffixes = map[dryRun]string{onClient: " (dry run)", onServer: " (server dry run)"}

// dryRunner is an optional interface of a Cluster that supports server-side dry runs. sim.Cluster
// implements it.
type dryRunner interface {
	// DryRunCreate is like Cluster.CreateAll, but stores nothing.
	DryRunCreate(...jobsim.Object) ([]jobsim.Object, error)
	// DryRunUpdate is like Cluster.Update, but returns the updated object without storing it.
	DryRunUpdate(kind, namespace, name string, edit func(jobsim.Object)) (jobsim.Object, error)
}

// readDryRun parses --dry-run. It accepts the deprecated forms, which are true, false and no value,
// with a warning.
func (s *session) readDryRun() error {
	text := s.text("dry-run", string(notDry))
	s.dry = dryRun(text)
	if slices.Contains([]dryRun{notDry, onClient, onServer}, s.dry) {
		return s.findDryRunner()
	}
	s.dry = onClient
	if text == dryRunAlone {
		return say(s.errOut, "Warning: --dry-run is deprecated and can be replaced with --dry-run=client.")
	}
	is, err := strconv.ParseBool(text)
	if err != nil {
		return errorf(`Invalid dry-run value (%s). Must be "none", "server", or "client".`, text)
	}
	if !is {
		s.dry = notDry
	}
	return say(s.errOut, "Warning: --dry-run=%s is deprecated (boolean value) and can be replaced with --dry-run=%s.", text, s.dry)
}

func (s *session) findDryRunner() error {
	runner, ok := s.cluster.(dryRunner)
	if s.dry == onServer && !ok {
		return errorf("--dry-run=server is not simulated here")
	}
	s.dryRunner = runner
	return nil
}

// createOne creates an object and returns the stored version. In a dry run, it returns the object
// without storing it.
func (s *session) createOne(o jobsim.Object) (jobsim.Object, error) {
	create := s.cluster.CreateAll
	switch s.dry {
	case onClient:
		return o, nil
	case onServer:
		create = s.dryRunner.DryRunCreate
	}
	created, err := create(o)
	if err != nil {
		return nil, err
	}
	return created[0], nil
}

// updateOne applies edit to the stored object and returns the new version. edited is the result of
// the same edit on the client. In a dry run, nothing is stored.
func (s *session) updateOne(edited jobsim.Object, edit func(jobsim.Object)) (jobsim.Object, error) {
	r, m := s.kinds.of(edited), edited.GetObjectMeta()
	switch s.dry {
	case onClient:
		return edited, nil
	case onServer:
		return s.dryRunner.DryRunUpdate(r.kind, m.Namespace, m.Name, edit)
	}
	if err := s.cluster.Update(r.kind, m.Namespace, m.Name, edit); err != nil {
		return nil, err
	}
	if o, err := s.find(r, m.Namespace, m.Name); err == nil {
		return o, nil
	}
	return edited, nil // the update removed the last finalizer, so the object is gone
}
