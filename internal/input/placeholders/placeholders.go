// Package placeholders tells package lint which fields of an object were placeholders, such as ${TAG}.
package placeholders

import (
	"encoding/json"

	"github.com/jobsim/jobsim"
)

// Annotation marks an object in which package manifest has replaced placeholders.
const Annotation = "jobsim.dev/placeholders"

// Of returns the values that were replaced, by the paths of their fields, or nil if there are none.
func Of(m *jobsim.ObjectMeta) (written map[string]string) {
	_ = json.Unmarshal([]byte(m.Annotations[Annotation]), &written) // most objects lack it
	return written
}
