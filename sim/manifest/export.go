package manifest

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// generatedLabels are the labels that the API server derives from a Job's name and UID.
var generatedLabels = []string{job.ControllerUIDLabel, job.LegacyControllerUIDLabel, job.NameLabel, job.LegacyNameLabel}

// exported reports whether the document was read from a cluster, as by kubectl get -o yaml.
func (s *session) exported(n *document.Node) bool { return !s.KeepExports && hasUID(n) }

// hasUID reports whether a cluster has given the object a UID.
func hasUID(n *document.Node) bool { return n.At("metadata").GetText("uid") != "" }

// exportOf returns what a cluster has written into the document n, whose decoded metadata is meta.
func exportOf(n *document.Node, meta *jobsim.ObjectMeta) inventory.Export {
	export := inventory.Export{HasUID: hasUID(n)}
	wasStored := !n.At("metadata", "resourceVersion").IsEmpty() || !n.At("status").IsEmpty()
	isTrimmed := export.HasUID && n.Get("status") == nil // the output of --dry-run=server has a UID too, but an empty status
	export.HasExisted = wasStored || isTrimmed
	if owner := meta.ControllerOf(); owner != nil && owner.Kind == cronjob.Kind {
		export.CronJob = owner.Name
	}
	return export
}

// renew prepares a Job exported from a cluster to run as a new Job. It removes the generated
// selector and labels, which the API server would reject, and the owner references, because a Job
// with missing owners is garbage collected. It reports whether the object is a Job with a selector.
func renew(object jobsim.Object) bool {
	j, ok := object.(*job.Job)
	if !ok || j.Spec.Selector == nil {
		return false
	}
	j.OwnerReferences = nil
	if manual := j.Spec.ManualSelector; manual == nil || !*manual {
		j.Spec.Selector = nil
		for _, name := range generatedLabels {
			delete(j.Labels, name)
			delete(j.Spec.Template.Labels, name)
		}
	}
	return true
}

// hasGeneratedSelector reports whether the object is a Job that still has the selector that a cluster
// gave it.
func hasGeneratedSelector(object jobsim.Object) bool {
	j, ok := object.(*job.Job)
	if !ok || j.Spec.Selector == nil || j.Spec.ManualSelector != nil && *j.Spec.ManualSelector {
		return false
	}
	labels := j.Spec.Selector.MatchLabels
	return labels[job.ControllerUIDLabel] != "" || labels[job.LegacyControllerUIDLabel] != ""
}

// finishExports cleans up input that contains Jobs exported from a cluster (kubectl get -o yaml).
// It drops the exported pods that have a controller, with their warnings, and adds one note about all such Jobs.
func (s *session) finishExports() {
	var jobs []Place
	for _, e := range s.entries {
		if e.renewed {
			jobs = append(jobs, e.origin.Place)
		}
	}
	if len(jobs) == 0 {
		return
	}
	before := len(s.entries)
	isDropped := map[Place]bool{}
	s.entries = slices.DeleteFunc(s.entries, func(e entry) bool {
		p, isPod := e.object.(*pod.Pod)
		drops := isPod && e.exported && p.ControllerOf() != nil
		isDropped[Place{File: e.origin.File, Object: e.origin.Object}] = drops
		return drops
	})
	s.result.Warnings = slices.DeleteFunc(s.result.Warnings, func(w Warning) bool { return isDropped[Place{File: w.File, Object: w.Object}] })
	note := Warning{Place: jobs[0], Text: inventory.RunAsNew(len(jobs))}
	if len(jobs) > 1 {
		note.Object = ""
	}
	if dropped := before - len(s.entries); dropped > 0 {
		note.Text += ", without the " + legible.Count(dropped, "exported pod")
		s.inventory.DroppedPods = dropped
	}
	s.result.Notes = append(s.result.Notes, note)
}
