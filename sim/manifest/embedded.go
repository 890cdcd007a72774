package manifest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/inventory"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// An embeddedJob is the spec of a Job inside a custom resource.
type embeddedJob struct {
	inventory.Template
	spec *document.Node
}

// embeddedJobs returns the Job specs of a KEDA ScaledJob or a JobSet, with the defaults that their
// controllers add. It returns nil for other kinds.
func embeddedJobs(what groupVersionKind, n *document.Node) []embeddedJob {
	var jobs []embeddedJob
	group, _, _ := strings.Cut(what.apiVersion, "/")
	switch {
	case group == "keda.sh" && what.kind == "ScaledJob":
		template := inventory.Template{Path: "spec.jobTargetRef"}
		jobs = []embeddedJob{{Template: template, spec: n.At("spec", "jobTargetRef")}}
	case group == "jobset.x-k8s.io" && what.kind == "JobSet":
		jobs = replicatedJobs(n)
	}
	for _, j := range jobs {
		podSpec := j.spec.At("template", "spec")
		setDefault(podSpec, "restartPolicy", string(pod.RestartOnFailure))
	}
	return jobs
}

// replicatedJobs returns the Job specs of a JobSet. They are Indexed by default.
func replicatedJobs(jobSet *document.Node) []embeddedJob {
	var jobs []embeddedJob
	for i, item := range jobSet.At("spec", "replicatedJobs").Items {
		spec := item.At("template", "spec")
		setDefault(spec, "completionMode", string(job.Indexed))
		addClaimVolumes(spec.At("template", "spec"), jobSet)
		template := inventory.Template{
			Path:          fmt.Sprintf("spec.replicatedJobs[%d].template.spec", i),
			MayRunForever: !mustComplete(item.GetText("name"), jobSet),
		}
		jobs = append(jobs, embeddedJob{Template: template, spec: spec})
	}
	return jobs
}

// addClaimVolumes adds to a pod spec the volumes that JobSet makes from its volumeClaimPolicies.
func addClaimVolumes(podSpec, jobSet *document.Node) {
	volumes := podSpec.At("volumes").Items
	for _, policy := range jobSet.At("spec", "volumeClaimPolicies").Items {
		for _, template := range policy.At("templates").Items {
			name := template.At("metadata").GetText("name")
			claim := name + "-" + jobSet.At("metadata").GetText("name")
			text := fmt.Appendf(nil, "{name: %q, persistentVolumeClaim: {claimName: %q}}", name, claim)
			if volume := document.Parse(text, template.Line); volume != nil {
				volumes = append(volumes, volume)
			}
		}
	}
	if len(volumes) > len(podSpec.At("volumes").Items) {
		list := &document.Node{Kind: document.List, Line: podSpec.Line, Items: volumes}
		podSpec.Fields = append(podSpec.Without("volumes").Fields, document.Field{Name: "volumes", Line: list.Line, Value: list})
	}
}

// mustComplete reports whether a JobSet can succeed only if the named replicated Job completes.
func mustComplete(name string, jobSet *document.Node) bool {
	successPolicy := jobSet.At("spec", "successPolicy")
	targets := successPolicy.At("targetReplicatedJobs").Items
	isTarget := slices.ContainsFunc(targets, func(target *document.Node) bool { return target.Value == name })
	if len(targets) == 0 { // by default, all Jobs are targets
		targets, isTarget = jobSet.At("spec", "replicatedJobs").Items, true
	}
	hasAlternative := successPolicy.GetText("operator") == "Any" && len(targets) > 1
	return isTarget && !hasAlternative
}

// readEmbedded reads the Job templates of a custom resource, and reports whether it has any.
func (s *session) readEmbedded(what groupVersionKind, v document.Value) bool {
	jobs := embeddedJobs(what, v.Node)
	for _, j := range jobs {
		s.readEmbeddedJob(what, v, j)
	}
	return len(jobs) > 0
}

// invalidEmbedded returns the path and the problem of the first invalid Job template of a custom resource.
// The path is "" if there is none.
func (s *session) invalidEmbedded(what groupVersionKind, v document.Value) (path, problem string) {
	for _, j := range embeddedJobs(what, v.Node) {
		trial := session{Reader: s.Reader, file: s.file, seen: map[identity]Place{}, inventory: s.inventory, current: s.current}
		trial.Lint = true
		trial.readEmbeddedJob(what, v, j)
		if len(trial.entries) == 0 && len(trial.result.Warnings) > 0 {
			return j.Path, trial.result.Warnings[0].Text
		}
	}
	return "", ""
}

// endingPods matches the restart policy of pods that are meant to end, in JSON.
var endingPods = regexp.MustCompile(`"restartPolicy":"(Never|OnFailure)"`)

// hasJobTemplate reports whether n is a custom resource with the spec of a Job.
func hasJobTemplate(what groupVersionKind, n *document.Node) bool {
	return templateHint(n) != "" && (what.kind == "JobSet" || what.kind == "ScaledJob" || endingPods.Match(n.JSON()))
}

// readEmbeddedJob reads j, a Job template in the custom resource v, as if it were a Job. If that Job is invalid,
// the template is skipped with a warning instead of an error, because the resource's controller may fill
// in what is missing.
func (s *session) readEmbeddedJob(what groupVersionKind, v document.Value, j embeddedJob) {
	before := s.checkpoint()
	jobKind := groupVersionKind{apiVersion: job.APIVersion, kind: job.Kind}
	n := withKind(j.manifest(v.Node), jobKind)
	if !s.readWithPlaceholders(n) {
		s.readObject(readableOf(jobKind), n)
	}
	place := Place{File: s.file, Line: v.Node.Line, Object: describe(v.Node)}
	isAccepted := len(s.entries) > before.entries
	if !isAccepted {
		s.skipEmbedded(j, place, before)
		return
	}

	// Attribute the new Job and its warnings to the custom resource.
	summary := *s.current
	summary.Template = &j.Template
	origin := Origin{Place: place, APIVersion: what.apiVersion, Kind: what.kind, node: v.Node}
	hidden.Set(&origin, &summary)
	s.entries[before.entries].origin = origin
	for i := before.warnings; i < len(s.result.Warnings); i++ {
		s.result.Warnings[i].Object = place.Object
	}
}

// manifest builds a Job's manifest from the embedded spec and the metadata of the custom resource that
// holds it. It leaves out the UID, because a Job with a UID is taken to come from a real cluster.
func (j embeddedJob) manifest(resource *document.Node) *document.Node {
	return &document.Node{Kind: document.Object, Line: resource.Line, Fields: []document.Field{
		{Name: "metadata", Line: resource.Line, Value: resource.At("metadata").Without("uid")},
		{Name: "spec", Line: j.spec.Line, Value: j.spec},
	}}
}

// skipEmbedded skips j, an invalid Job template in the custom resource at place. It discards the errors
// that were recorded since start, and turns the first of them into a warning.
func (s *session) skipEmbedded(j embeddedJob, place Place, start checkpoint) {
	errs := s.errorsSince(start, place)
	s.undo(start)
	s.listSkippedFile(ReasonUnknownKind, j.spec.Line)
	if len(errs) == 0 {
		return
	}
	place.Line = errs[0].Line
	text := j.Path + " is not a valid spec of a Job: " + errs[0].Text
	s.result.Warnings = append(s.result.Warnings, Warning{Place: place, Text: text})
}

// isHelmReleaseWithJob reports whether n is a Flux HelmRelease whose values describe a Job or CronJob.
func isHelmReleaseWithJob(n *document.Node) bool {
	isRelease := n.GetText("kind") == "HelmRelease" && strings.Contains(n.GetText("apiVersion"), "fluxcd.io/")
	if !isRelease {
		return false
	}
	values := n.At("spec", "values")
	return jobWord.MatchString(values.GetText("kind")) || describesJob("", values)
}

var (
	jobWord    = regexp.MustCompile(`(?i)^(cron)?job$`)
	cronJobKey = regexp.MustCompile(`(?i)^cron_?jobs?$`)
)

// describesJob reports whether Helm values seem to configure a Job or CronJob, at any depth. It looks for
// "type: cronjob" or a key such as "cronjobs", and ignores disabled sections. n is a section of the
// values, and key is its name.
func describesJob(key string, n *document.Node) bool {
	if n.At("enabled").Value == "false" {
		return false
	}
	hasJobType := jobWord.MatchString(n.GetText("type"))
	hasContent := len(n.Fields) > 0 || len(n.Items) > 0
	listsCronJobs := cronJobKey.MatchString(key) && hasContent
	if hasJobType || listsCronJobs {
		return true
	}
	return slices.ContainsFunc(n.Fields, func(f document.Field) bool { return describesJob(f.Name, f.Value) })
}

// setDefault adds a text field to the object n, unless n has the field.
func setDefault(n *document.Node, name, value string) {
	if n.Kind == document.Object && n.Get(name) == nil {
		text := &document.Node{Kind: document.Text, Line: n.Line, Value: value}
		n.Fields = append(n.Fields, document.Field{Name: name, Line: n.Line, Value: text})
	}
}
