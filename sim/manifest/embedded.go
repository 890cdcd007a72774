package manifest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/inventory"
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
		jobs = []embeddedJob{{Template: template, spec: at(n, "spec", "jobTargetRef")}}
	case group == "jobset.x-k8s.io" && what.kind == "JobSet":
		jobs = replicatedJobs(n)
	}
	for _, j := range jobs {
		podSpec := at(j.spec, "template", "spec")
		setDefault(podSpec, "restartPolicy", string(pod.RestartOnFailure))
	}
	return jobs
}

// replicatedJobs returns the Job specs of a JobSet. They are Indexed by default.
func replicatedJobs(jobSet *document.Node) []embeddedJob {
	successPolicy := at(jobSet, "spec", "successPolicy")
	var jobs []embeddedJob
	for i, item := range at(jobSet, "spec", "replicatedJobs").Items {
		spec := at(item, "template", "spec")
		setDefault(spec, "completionMode", string(job.Indexed))
		template := inventory.Template{
			Path:          fmt.Sprintf("spec.replicatedJobs[%d].template.spec", i),
			MayRunForever: !mustComplete(item.GetText("name"), successPolicy),
		}
		jobs = append(jobs, embeddedJob{Template: template, spec: spec})
	}
	return jobs
}

// mustComplete reports whether a JobSet with the given successPolicy can succeed only if the named
// replicated Job completes.
func mustComplete(name string, successPolicy *document.Node) bool {
	if successPolicy.GetText("operator") == "Any" {
		return false
	}
	targets := at(successPolicy, "targetReplicatedJobs").Items
	if len(targets) == 0 { // by default, all Jobs are targets
		return true
	}
	return slices.ContainsFunc(targets, func(target *document.Node) bool { return target.Value == name })
}

// readEmbedded reads the Job templates of a custom resource, and reports whether it has any.
func (s *session) readEmbedded(what groupVersionKind, v document.Value) bool {
	jobs := embeddedJobs(what, v.Node)
	for _, j := range jobs {
		s.embedded(what, v, j)
	}
	return len(jobs) > 0
}

// embedded reads a Job template of the custom resource v as a Job. If that Job is invalid, the
// resource is skipped with a warning, because its controller may fill in what is missing.
func (s *session) embedded(what groupVersionKind, v document.Value, j embeddedJob) {
	before := s.progress()
	jobKind := groupVersionKind{apiVersion: job.APIVersion, kind: job.Kind}
	n := withKind(j.manifest(v.Node), jobKind)
	if !s.readWithPlaceholders(n) {
		s.object(readableOf(jobKind), n)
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

// manifest returns an object with the Job's spec and the metadata of the custom resource that holds it.
// It leaves out the UID, which would make the Job look like an export.
func (j embeddedJob) manifest(resource *document.Node) *document.Node {
	return &document.Node{Kind: document.Object, Line: resource.Line, Fields: []document.Field{
		{Name: "metadata", Line: resource.Line, Value: at(resource, "metadata").Without("uid")},
		{Name: "spec", Line: j.spec.Line, Value: j.spec},
	}}
}

// skipEmbedded skips an invalid Job template of the custom resource at place. It replaces the errors
// since the checkpoint before with a warning about the first of them.
func (s *session) skipEmbedded(j embeddedJob, place Place, before progress) {
	errs := s.errorsSince(before, place)
	s.undo(before)
	s.skipJob(ReasonUnknownKind, j.spec.Line)
	if len(errs) == 0 {
		return
	}
	place.Line = errs[0].Line
	text := j.Path + " is not a valid spec of a Job: " + errs[0].Text
	s.result.Warnings = append(s.result.Warnings, Warning{Place: place, Text: text})
}

// releasesJob reports whether n is a Flux HelmRelease whose values describe a Job or CronJob.
func releasesJob(n *document.Node) bool {
	isRelease := n.GetText("kind") == "HelmRelease" && strings.Contains(n.GetText("apiVersion"), "fluxcd.io/")
	if !isRelease {
		return false
	}
	values := at(n, "spec", "values")
	return jobWord.MatchString(values.GetText("kind")) || describesJob("", values)
}

var (
	jobWord    = regexp.MustCompile(`(?i)^(cron)?job$`)
	cronJobKey = regexp.MustCompile(`(?i)^cron_?jobs?$`)
)

// describesJob reports whether the Helm values n, which have the given key, describe a Job or CronJob
// in one of the usual ways: as "type: cronjob", or under a key such as "cronjobs".
func describesJob(key string, n *document.Node) bool {
	if at(n, "enabled").Value == "false" {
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

// at returns the value at a path of field names, or a null value if there is none.
func at(n *document.Node, path ...string) *document.Node {
	for _, name := range path {
		value := n.Get(name)
		if value == nil {
			return &document.Node{Kind: document.Null, Line: n.Line}
		}
		n = value
	}
	return n
}

// setDefault adds a text field to the object n, unless n has the field.
func setDefault(n *document.Node, name, value string) {
	if n.Kind == document.Object && n.Get(name) == nil {
		text := &document.Node{Kind: document.Text, Line: n.Line, Value: value}
		n.Fields = append(n.Fields, document.Field{Name: name, Line: n.Line, Value: text})
	}
}
