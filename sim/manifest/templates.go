package manifest

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// templateHint says how to run the Job template in a custom resource such as a JobSet. It returns ""
// if the resource has none.
func templateHint(n *document.Node) string {
	path := findJobSpec(n.At("spec"), "spec")
	if path == "" {
		return ""
	}
	return hintToCopy(path)
}

// hintToCopy says how to run the Job template at the path.
func hintToCopy(path string) string {
	return "it contains a Job template, but its controller is not simulated; to run one such Job, copy " + legible.Line(path) + " into the spec of a Job"
}

// jobSpecPath matches a path whose last keys say that it leads to the spec of a Job.
var jobSpecPath = regexp.MustCompile(`(?i)jobs?(\[\d+\])?[._]?template\.spec$|\.(jobSpec|jobTargetRef)$`)

// findJobSpec returns the path of the first Job spec in n, or "" if there is none. path is the path
// of n. It recognizes a Job spec by a pod template together with a Job-only field, a typical
// parent key, or a restart policy that lets the pods end.
func findJobSpec(n *document.Node, path string) string {
	if kind := n.GetText("kind"); n.GetText("apiVersion") != "" && apikinds.Has(n.GetText("apiVersion"), kind) && kind != "Job" && kind != "CronJob" {
		return "" // an embedded object such as a Deployment
	}
	if n.At("template", "spec").Get("containers") != nil {
		isTemplateThatEnds := strings.HasSuffix(path, "emplate.spec") && endingPods.Match(n.JSON())
		hasJobField := path != "spec" && (n.Get("backoffLimit") != nil || n.Get("completions") != nil)
		if isTemplateThatEnds || hasJobField || jobSpecPath.MatchString(path) {
			return path
		}
	}
	for i, item := range n.Items {
		if found := findJobSpec(item, fmt.Sprintf("%s[%d]", path, i)); found != "" {
			return found
		}
	}
	for _, f := range n.Fields {
		if found := findJobSpec(f.Value, path+"."+f.Name); found != "" {
			return found
		}
	}
	return ""
}
