package ordinary

import (
	"encoding/json"

	"github.com/jobsim/jobsim"
)

// A Storage says where a Job's workload is stored.
type Storage int

// These are the places for a workload. With InAnnotation, the Job has only its RunTime, and no rules.
const (
	InDocument Storage = iota
	InSibling
	InAnnotation
)

const separator = "\n---\n"

// String returns a manifest with the Job or its CronJob, its budget and its Workload.
func (j Job) String() string { return j.manifest() + separator + workloadOf(j) }

// Files returns the files that store the Job and its workload, by their names. stem is the name of
// the manifest without its extension.
func (j Job) Files(stem string) map[string]string {
	switch j.Storage {
	case InSibling:
		return map[string]string{stem + ".yaml": j.manifest(), stem + ".workload.yaml": workloadOf(j)}
	case InAnnotation:
		return map[string]string{stem + ".yaml": j.manifest()}
	}
	return map[string]string{stem + ".yaml": j.String()}
}

func (j Job) manifest() string {
	var object jobsim.Object = j.Object()
	if j.Schedule != "" {
		object = j.CronJob()
	}
	text := string(must(json.Marshal(object)))
	if j.HasBudget {
		text += separator + string(must(json.Marshal(j.budget())))
	}
	return text
}
