package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/input/inventory"
)

// These are the annotations with which Helm and Argo CD order and delete objects.
const (
	helmHook         = "helm.sh/hook"
	helmWeight       = "helm.sh/hook-weight"
	helmDeletePolicy = "helm.sh/hook-delete-policy"
	argoHook         = "argocd.argoproj.io/hook"
	argoWave         = "argocd.argoproj.io/sync-wave"
	argoDeletePolicy = "argocd.argoproj.io/hook-delete-policy"
)

// A tool is a program that creates the objects of a release in a certain order.
type tool string

const (
	helm   tool = "Helm"
	argoCD tool = "Argo CD"
)

// A phase is a part of a first install. A tool finishes one phase before it starts the next.
type phase int

const (
	preInstall phase = iota
	mainPhase
	postInstall
)

// A step says when a tool creates an object.
type step struct {
	phase phase
	rank  int // the hook's weight for Helm, and the wave for Argo CD
}

// compare orders steps by phase and then by rank. The result is negative if a comes before b.
func (a step) compare(b step) int {
	return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.rank, b.rank))
}

// toolFor returns the tool that orders the objects: Argo CD if any of them has an Argo CD hook or wave,
// and otherwise Helm. Helm's annotations do not decide, because Argo CD obeys them too.
func toolFor(objects ...*inventory.Object) tool {
	for _, o := range objects {
		if o.Annotations[argoHook] != "" || o.Annotations[argoWave] != "" {
			return argoCD
		}
	}
	return helm
}

// listed returns the comma-separated values of an annotation, in lower case.
func listed(o *inventory.Object, annotation string) []string {
	return splitList(strings.ToLower(o.Annotations[annotation]))
}

// isHook reports whether Helm or Argo CD treats the object as a hook.
func isHook(o *inventory.Object) bool {
	return o.Annotations[helmHook] != "" || o.Annotations[argoHook] != ""
}

// hookPhases gives the phase of each type of hook that runs in a first install. Argo CD cannot
// tell an install from an upgrade, so it runs Helm's upgrade hooks in every sync.
var hookPhases = map[tool]map[string]phase{
	helm: {"pre-install": preInstall, "post-install": postInstall},
	argoCD: {
		"presync": preInstall, "sync": mainPhase, "postsync": postInstall,
		"pre-install": preInstall, "post-install": postInstall, "pre-upgrade": preInstall, "post-upgrade": postInstall,
	},
}

// steps returns the steps of a first install at which t creates the object, in order. It returns
// nil if there are none, or if a placeholder hides them.
func (t tool) steps(o *inventory.Object) []step {
	hooks, rankText := t.hooksAndRank(o)
	if hasPlaceholder(rankText) || slices.ContainsFunc(hooks, hasPlaceholder) {
		return nil
	}
	rank, _ := strconv.Atoi(rankText) // both tools read anything but an integer as 0
	if len(hooks) == 0 {
		if t == helm {
			rank = 0 // Helm ignores the weight of an object that is not a hook
		}
		return []step{{phase: mainPhase, rank: rank}}
	}
	var steps []step
	for _, hook := range hooks {
		if phase, ok := hookPhases[t][hook]; ok {
			steps = append(steps, step{phase: phase, rank: rank})
		}
	}
	slices.SortFunc(steps, step.compare)
	return steps
}

// hooksAndRank returns the types of hook and the weight or wave that t reads from the object's
// annotations. Argo CD prefers its own annotations, and falls back to Helm's.
func (t tool) hooksAndRank(o *inventory.Object) (hooks []string, rank string) {
	hooks = listed(o, helmHook)
	rank = o.Annotations[helmWeight]
	if t == argoCD && o.Annotations[argoHook] != "" {
		hooks = listed(o, argoHook)
	}
	if t == argoCD && o.Annotations[argoWave] != "" {
		rank = o.Annotations[argoWave]
	}
	return hooks, rank
}

// hasPlaceholder reports whether an annotation's value holds a placeholder, such as $NAME or {{ .name }}.
func hasPlaceholder(value string) bool { return strings.ContainsAny(value, "${") }

// argoPhaseNames holds Argo CD's names for the phases.
var argoPhaseNames = map[phase]string{preInstall: "PreSync", mainPhase: "Sync", postInstall: "PostSync"}

// describe says when t creates an object, as in "as a pre-install hook of weight 0".
func (t tool) describe(at step) string {
	switch {
	case t == argoCD:
		return fmt.Sprintf("in wave %d of the %s phase", at.rank, argoPhaseNames[at.phase])
	case at.phase == mainPhase:
		return "with the release's ordinary objects"
	case at.phase == preInstall:
		return fmt.Sprintf("as a pre-install hook of weight %d", at.rank)
	}
	return fmt.Sprintf("as a post-install hook of weight %d", at.rank)
}

// firstRun returns the step at which t first creates the subject. It reports false if the subject is
// not a Job of a first install, or if the order is unknown.
func (s *subject) firstRun(t tool) (step, bool) {
	if !s.isPlainManifest() || s.source.MayBeReordered() {
		return step{}, false
	}
	// A Helm hook such as pre-upgrade is not meant for a first install, although Argo CD runs it then.
	isOnlyForUpgrades := s.source.Annotations[argoHook] == "" && len(helm.steps(s.source)) == 0
	steps := t.steps(s.source)
	if isOnlyForUpgrades || len(steps) == 0 {
		return step{}, false
	}
	return steps[0], true
}

// isPlainManifest reports whether the subject is a manifest of kind Job whose origin is known.
func (s *subject) isPlainManifest() bool {
	isJob := s.cronJob == nil && s.template == nil
	return isJob && s.source != nil
}

// peers returns the objects that are deployed together with the subject, in its namespace.
func (s *subject) peers() (peers []*inventory.Object) {
	if s.source == nil {
		return nil
	}
	for _, o := range s.source.Peers() {
		if o.MayBeIn(s.meta.Namespace) {
			peers = append(peers, o)
		}
	}
	return peers
}

// installsTogether reports whether t creates the subject and its peer o in one install.
func (s *subject) installsTogether(t tool, o *inventory.Object) bool {
	if t == argoCD {
		return true
	}
	// Helm orders only the objects of one chart. Separate files are known to be one chart only if
	// they have Helm's Source comment.
	return o.File == s.source.File || o.Source != ""
}

// hookField returns the path of the annotation that decides when t creates the subject, or "metadata"
// if there is none.
func (s *subject) hookField(t tool) string {
	keys := []string{helmHook}
	if t == argoCD {
		keys = []string{argoHook, helmHook, argoWave}
	}
	for _, key := range keys {
		if s.source.Annotations[key] != "" {
			return annotationField("", key)
		}
	}
	return "metadata"
}

// annotationField returns the path of an annotation. prefix is the path of the metadata's owner.
func annotationField(prefix, key string) string { return prefix + "metadata.annotations[" + key + "]" }
