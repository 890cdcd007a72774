package scenario

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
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

// These are the operations that an Action can perform. If an action targets a pod that does not exist, it does nothing,
// in jobsim and in Kubernetes alike.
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

// jobPatches maps each verb that sets one Job field to its JSON merge patch. %d stands for Action.N.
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
	case strings.Contains(text, "%"):
		return fmt.Sprintf(text, a.N)
	}
	return text
}

// elsewhere is the label value that a ReleasePod action sets so that a pod no longer matches its Job's selector.
const elsewhere = "elsewhere"

// SelectedLabels returns the pod labels that a ReleasePod action overwrites and a ReturnPod action restores, to move a
// pod out of and back into its Job's selector. They are the selector's matchLabels, or the label "app" if the selector
// has only expressions.
func SelectedLabels(matchLabels map[string]string) map[string]string {
	if len(matchLabels) == 0 {
		return map[string]string{"app": "judged"}
	}
	return matchLabels
}

// PodPatch returns the JSON merge patch that an EditPod, ReleasePod or ReturnPod action applies to its pod. selector
// holds the labels by which the Job selects the pod (see SelectedLabels).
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
	after, err := jsonpatch.MergePatch(before, []byte(patch))
	if err != nil {
		return fmt.Errorf("patch %s: %w", patch, err)
	}
	changed := new(T)
	if err := json.Unmarshal(after, changed); err != nil {
		return err
	}
	*o = *changed
	return nil
}

// Pod returns the Identity of the pod that an action targets. a.N is the pod's number in creation order. For an Indexed
// Job, a.N encodes both the completion index and the pod's number within that index.
func (s *Scenario) Pod(a Action) Identity {
	j := s.Manifest(a.Job)
	id := Identity{Owner: owner(j.Namespace, j.Name), Index: -1, Replica: int(a.N)}
	if isIndexed(j) {
		id.Index, id.Replica = int(a.N)%indexesOfActions, int(a.N)/indexesOfActions
	}
	return id
}

// indexesOfActions limits actions on an Indexed Job's pods, such as deletions, to completion indexes 0 to 2.
const indexesOfActions = 3

// Condition returns the condition type and status that a SetCondition action sets.
func (a Action) Condition() (conditionType, status string) {
	conditionType, status, _ = strings.Cut(a.Patch, "=")
	return conditionType, status
}
