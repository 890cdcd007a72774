package scenario

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// Action is a timed operation on the cluster. Simultaneous actions run in the order listed.
type Action struct {
	At   time.Duration
	Verb Verb
	// N depends on Verb. It is the new parallelism, completions, limit, quota or node capacity, a number of
	// seconds, the index of the manifest to create, or the target pod (see Scenario.Pod).
	N int64
	// Job is the index of the target Job's manifest. See Scenario.Manifest.
	Job int
	// Node is the index of the target node.
	Node int
	// Patch is a JSON merge patch (RFC 7396) for Edit and EditPod, extra pod fields for CreateStray, and
	// a string such as "Type=True" for SetCondition.
	Patch string
}

// Verb is what an Action does.
type Verb string

// The verbs. An action whose pod does not exist does nothing on both sides.
const (
	Create           Verb = "create job"
	Edit             Verb = "edit job"
	Suspend          Verb = "suspend"
	Resume           Verb = "resume"
	Scale            Verb = "set parallelism"
	SetCompletions   Verb = "set completions"
	SetLimit         Verb = "set backoffLimit"
	SetDeadline      Verb = "set deadline"
	ClearDeadline    Verb = "clear deadline"
	EditPod          Verb = "edit pod"
	ReleasePod       Verb = "change the labels of a pod that the selector looks at"
	ReturnPod        Verb = "give a pod the labels that the selector looks at"
	DeletePod        Verb = "delete pod"
	DeletePodNow     Verb = "delete pod without grace"
	Evict            Verb = "evict pod"
	EvictByAPI       Verb = "evict pod by the eviction API"
	SetCondition     Verb = "set a condition of a pod"
	CreateStray      Verb = "create a pod that the selector may match"
	SetQuota         Verb = "set pod quota"
	LiftQuota        Verb = "lift pod quota"
	LoseNode         Verb = "lose node"
	RecoverNode      Verb = "recover node"
	RebootNode       Verb = "reboot node"
	SetRoom          Verb = "set the room of a node"
	Restart          Verb = "restart the controller"
	DeleteBackground Verb = "delete job, background"
	DeleteForeground Verb = "delete job, foreground"
	DeleteOrphan     Verb = "delete job, orphan"

	CreateCronJob        Verb = "create cronjob"
	EditCronJob          Verb = "edit cronjob"
	StopCronJobs         Verb = "stop the cronjob controller"
	StartCronJobs        Verb = "start the cronjob controller"
	CreateFromCronJob    Verb = "create job from cronjob"
	DeleteLatestJob      Verb = "delete the latest job"
	DeleteCronBackground Verb = "delete cronjob, background"
	DeleteCronForeground Verb = "delete cronjob, foreground"
	DeleteCronOrphan     Verb = "delete cronjob, orphan"
)

// jobPatches maps each verb that changes a Job to its JSON merge patch.
var jobPatches = map[Verb]string{
	Suspend:        `{"spec":{"suspend":true}}`,
	Resume:         `{"spec":{"suspend":false}}`,
	Scale:          `{"spec":{"parallelism":%d}}`,
	SetCompletions: `{"spec":{"completions":%d}}`,
	SetLimit:       `{"spec":{"backoffLimit":%d}}`,
	SetDeadline:    `{"spec":{"activeDeadlineSeconds":%d}}`,
	ClearDeadline:  `{"spec":{"activeDeadlineSeconds":null}}`,
}

// JobPatch returns the action's JSON merge patch for its Job, or "" if it does not edit a Job.
func (a Action) JobPatch() string {
	text := jobPatches[a.Verb]
	switch {
	case a.Verb == Edit:
		return a.Patch
	case bytes.ContainsRune([]byte(text), '%'):
		return fmt.Sprintf(text, a.N)
	}
	return text
}

// elsewhere is the label value that ReleasePod sets to take a pod out of its Job's selector.
const elsewhere = "elsewhere"

// SelectedLabels returns the labels that pod actions change, given a selector's matchLabels.
// Selectors that have only expressions use the label "app".
func SelectedLabels(matchLabels map[string]string) map[string]string {
	if len(matchLabels) == 0 {
		return map[string]string{"app": "judged"}
	}
	return matchLabels
}

// PodPatch returns the action's patch for a pod whose Job has the given selector.
func (a Action) PodPatch(selector map[string]string) string {
	if a.Verb == EditPod {
		return a.Patch
	}
	labels := map[string]string{}
	for key, value := range selector {
		labels[key] = value
		if a.Verb == ReleasePod {
			labels[key] = elsewhere
		}
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"labels": labels}})
	if err != nil {
		panic(err) // a map of strings always marshals
	}
	return string(patch)
}

// MergePatch applies a JSON merge patch (RFC 7396) to o. Fields that T lacks are dropped.
func MergePatch[T any](o *T, patch string) error {
	before, err := json.Marshal(o)
	if err != nil {
		return err
	}
	var target, change any
	if err := decode(before, &target); err != nil {
		return err
	}
	if err := decode([]byte(patch), &change); err != nil {
		return fmt.Errorf("patch %s: %w", patch, err)
	}
	after, err := json.Marshal(merged(target, change))
	if err != nil {
		return err
	}
	changed := new(T)
	if err := json.Unmarshal(after, changed); err != nil {
		return err
	}
	*o = *changed
	return nil
}

// decode unmarshals JSON and keeps numbers as json.Number, so that they lose no precision.
func decode(text []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	return d.Decode(into)
}

func merged(target, patch any) any {
	changes, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	object, ok := target.(map[string]any)
	if !ok {
		object = map[string]any{}
	}
	for key, value := range changes {
		if value == nil {
			delete(object, key)
			continue
		}
		object[key] = merged(object[key], value)
	}
	return object
}

// Pod returns the target of an action on a pod.
func (s *Scenario) Pod(a Action) Identity {
	j := s.Manifest(a.Job)
	id := Identity{Owner: owner(j.Namespace, j.Name), Index: -1, Replica: int(a.N)}
	if isIndexed(j) {
		id.Index, id.Replica = int(a.N)%indexesOfActions, int(a.N)/indexesOfActions
	}
	return id
}

// indexesOfActions is the number of completion indexes, starting at 0, that an action on a pod can target.
const indexesOfActions = 3

// Condition returns the condition type and status that a SetCondition action sets.
func (a Action) Condition() (conditionType, status string) {
	conditionType, status, _ = strings.Cut(a.Patch, "=")
	return conditionType, status
}
