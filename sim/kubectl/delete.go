package kubectl

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/jobsim/jobsim"
)

// delete implements "kubectl delete".
func (s *session) delete() error {
	if err := s.readDryRun(); err != nil {
		return err
	}
	d, err := s.deletion()
	if err != nil {
		return err
	}
	if s.changed("filename") {
		return s.deleteFiles(d)
	}
	sel, err := s.selection(false)
	if err != nil {
		return err
	}
	if err := d.check(s); err != nil {
		return err
	}
	objects, failures := s.resolved(sel)
	if len(objects) == 0 && len(sel.named) == 0 {
		return say(s.out, "No resources found")
	}
	for _, o := range objects {
		failures = append(failures, s.deleteObject(o, d))
	}
	if err := errors.Join(failures...); err != nil {
		return err
	}
	return s.awaitDeletion(objects)
}

// awaitDeletion waits until the objects are gone. Unlike kubectl, it does so only with an explicit
// --wait or --timeout, so that a plain delete leaves time to look at the terminating objects.
func (s *session) awaitDeletion(objects []jobsim.Object) error {
	waits := s.flag("wait") || s.changed("timeout") && !s.changed("wait")
	if !waits || s.dry != notDry || s.follow == nil {
		return nil
	}
	w := &waiter{session: s, timeout: cmp.Or(s.duration("timeout", 0), waitsAtMost)}
	for _, o := range objects {
		if err := w.until(o, condition{deleted: true}); err != nil {
			return err
		}
	}
	return nil
}

// deleteFiles implements "kubectl delete -f".
func (s *session) deleteFiles(d *deletion) error {
	list, err := s.selectedManifests()
	if err != nil {
		return err
	}
	if err := d.check(s); err != nil {
		return err
	}
	if len(list) == 0 && s.selects() {
		return say(s.out, "No resources found")
	}
	ignoreMissing := s.flag("ignore-not-found") || s.selects() && !s.changed("ignore-not-found")
	var deleted []jobsim.Object
	var errs []error
	for _, m := range list {
		there, err := s.stored(m.object)
		switch {
		case m.object.GetObjectMeta().Name == "":
			errs = append(errs, errNoName)
		case err == nil:
			deleted, errs = append(deleted, there), append(errs, s.deleteObject(there, d))
		case !ignoreMissing:
			errs = append(errs, errorWithSource("deleting", m.from, err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return s.awaitDeletion(deleted)
}

// deletion holds the options of a delete command.
type deletion struct {
	propagation jobsim.DeletionPropagation
	// grace is the grace period in seconds. If it is negative, each object's own grace period
	// applies.
	grace int64
	force bool
}

// deletion parses the delete flags, and reports errors in the same order as kubectl. The check
// method does the remaining validation after the objects have been selected.
func (s *session) deletion() (*deletion, error) {
	d := &deletion{grace: s.number("grace-period", -1), force: s.flag("force")}
	if err := d.cascade(s, s.text("cascade", "background")); err != nil {
		return nil, err
	}
	if s.flag("now") && d.grace != -1 {
		return nil, errorf("--now and --grace-period cannot be specified together")
	}
	d.grace = d.period(s.flag("now"))
	return d, nil
}

// propagations maps each value of --cascade to its propagation policy.
var propagations = map[string]jobsim.DeletionPropagation{
	"background": jobsim.PropagateBackground,
	"foreground": jobsim.PropagateForeground,
	"orphan":     jobsim.PropagateOrphan,
}

// cascade parses --cascade. It accepts the deprecated values true and false with a warning.
func (d *deletion) cascade(s *session, text string) error {
	if propagation, ok := propagations[text]; ok {
		d.propagation = propagation
		return nil
	}
	cascade, err := strconv.ParseBool(text)
	if err != nil {
		return errorf("invalid cascade value (%s). Must be \"background\", \"foreground\", or \"orphan\"", text)
	}
	instead := "orphan"
	if cascade {
		instead = "background"
	}
	d.propagation = propagations[instead]
	return say(s.errOut, "warning: --cascade=%s is deprecated (boolean value) and can be replaced with --cascade=%s.", text, instead)
}

// period returns the grace period to request, in seconds. Without --force, 0 becomes 1 to prevent
// accidental data loss.
func (d *deletion) period(now bool) int64 {
	switch {
	case now, d.grace == 0 && !d.force:
		return 1
	case d.force && d.grace < 0:
		return 0
	}
	return d.grace
}

func (d *deletion) check(s *session) error {
	output := s.text("output", "")
	if output != "" && output != "name" {
		return errorf("unexpected -o output mode: %s. We only support '-o name'", output)
	}
	if !d.force {
		return nil
	}
	if d.grace > 0 {
		return errorf("--force and --grace-period greater than 0 cannot be specified together")
	}
	return say(s.errOut, "Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.")
}

func (s *session) deleteObject(o jobsim.Object, d *deletion) error {
	r, m := s.kinds.of(o), o.GetObjectMeta()
	if err := r.refuses("deleting"); err != nil {
		return err
	}
	if s.dry == notDry {
		if err := s.cluster.Delete(r.kind, m.Namespace, m.Name, d.options()); err != nil {
			return refused(err)
		}
	}
	if s.text("output", "") == "name" {
		return say(s.out, "%s/%s", r.singular(), m.Name)
	}
	if r.clusterScoped {
		return say(s.out, "%s %q %s%s", r.singular(), m.Name, d.word(), dryRunSuffixes[s.dry])
	}
	return say(s.out, "%s %q %s from %s namespace%s", r.singular(), m.Name, d.word(), m.Namespace, dryRunSuffixes[s.dry])
}

// options returns the DeleteOptions for the API request. kubectl sends the same options for every
// kind.
func (d *deletion) options() jobsim.DeleteOptions {
	o := jobsim.DeleteOptions{PropagationPolicy: d.propagation}
	if d.grace >= 0 {
		o.GracePeriodSeconds = &d.grace
	}
	return o
}

func (d *deletion) word() string {
	if d.grace == 0 {
		return "force deleted"
	}
	return "deleted"
}
