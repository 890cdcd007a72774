package kubectl

import (
	"errors"
	"reflect"
	"time"

	"github.com/jobsim/jobsim"
)

// replace implements "kubectl replace -f", which overwrites the whole object with the manifest.
// With --force, it deletes and recreates the object, which is a way to rerun a Job.
func (s *session) replace() error {
	if err := s.beginChange(); err != nil {
		return err
	}
	switch {
	case !s.changed("filename"):
		return errorf("must specify --filename to replace")
	case s.flag("force") && s.dry != notDry:
		return errorf("--dry-run can not be used when --force is set")
	case s.changed("grace-period") && !s.flag("force"):
		return errorf("--grace-period must have --force specified")
	}
	list, err := s.manifests()
	if err != nil {
		return err
	}
	if s.flag("force") {
		if err := s.deleteAndWait(list); err != nil {
			return err
		}
	}
	var errs []error
	for _, m := range list {
		errs = append(errs, s.replaceObject(m.object, m.from))
	}
	return errors.Join(append(errs, s.printChanged(false))...)
}

// replaceTimeout is how long "kubectl replace --force" waits for deleted objects to disappear.
const replaceTimeout = 5 * time.Minute

// deleteAndWait deletes the objects that the manifests name, and advances time until they are gone.
func (s *session) deleteAndWait(list []manifest) error {
	remaining := func() (found []jobsim.Object) {
		for _, m := range list {
			if old, err := s.stored(m.object); err == nil {
				found = append(found, old)
			}
		}
		return found
	}
	grace := s.number("grace-period", -1)
	if grace == 0 { // kubectl turns 0 into the shortest graceful deletion
		grace = 1
	}
	d := &deletion{propagation: jobsim.PropagateBackground, grace: grace}
	old := remaining()
	if len(old) == 0 {
		return say(s.out, "No resources found")
	}
	for _, o := range old {
		if err := s.deleteObject(o, d); err != nil {
			return err
		}
	}
	anyChange := func(jobsim.Object) bool { return true }
	allGone := func() bool { return len(remaining()) == 0 }
	if err := s.passUntil(s.now.Add(replaceTimeout), anyChange, allGone); err != nil {
		return err
	}
	if !allGone() {
		return failedf("timed out waiting for the condition")
	}
	return nil
}

func (s *session) replaceObject(o jobsim.Object, from string) error {
	if s.flag("force") {
		made, err := s.createOne(o)
		if err != nil {
			return refused(err)
		}
		return s.done(made, "replaced")
	}
	if _, err := s.stored(o); err != nil && s.dry != onClient {
		return errorWithSource("replacing", from, err)
	}
	after, err := s.updateOne(o, func(stored jobsim.Object) {
		was := *stored.GetObjectMeta()
		reflect.ValueOf(stored).Elem().Set(reflect.ValueOf(o).Elem())
		m := stored.GetObjectMeta() // restore the metadata that the API server keeps when a manifest omits it
		m.UID, m.CreationTimestamp, m.ResourceVersion, m.Generation = was.UID, was.CreationTimestamp, was.ResourceVersion, was.Generation
	})
	if err != nil {
		return errorWithSource("replacing", from, err)
	}
	return s.done(after, "replaced")
}
