package api

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/k8s/patch"
	"github.com/jobsim/jobsim/pod"
)

// TestRandomPatches applies random strategic merge patches to random pods, and compares jobsim's result with
// Kubernetes'.
func TestRandomPatches(t *testing.T) {
	applied := 0
	for _, seed := range round.Seeds("patch", *round.Specs) {
		r := newRandom(seed)
		current, err := json.Marshal(r.podFields(false))
		require.NoError(t, err)
		change, err := json.Marshal(r.podFields(true))
		require.NoError(t, err)
		want, refused := strategicpatch.StrategicMergePatch(current, change, corev1.Pod{})
		got, err := patch.Types["strategic"](copyOf(current), change)
		if refused != nil && strings.Contains(refused.Error(), "no elements in any") {
			continue // skip a patch with $setElementOrder for an empty list, which no tool sends
		}
		if refused != nil {
			assert.Error(t, err, "%s: %s\nand %s: %s", round.Name(seed), current, change, refused)
			continue
		}
		if !assert.NoError(t, err, "%s: %s\nand %s", round.Name(seed), current, change) {
			continue
		}
		applied++
		text, err := json.Marshal(got)
		require.NoError(t, err)
		if !assert.Equal(t, podOf(t, want), podOf(t, text), "%s: %s\nand %s", round.Name(seed), current, change) {
			return
		}
	}
	t.Logf("%d patches were applied", applied)
}

// TestRandomApplies compares the three-way merge of kubectl apply in jobsim and Kubernetes. Its inputs
// are a random manifest, the last applied manifest, and a pod that others have changed.
func TestRandomApplies(t *testing.T) {
	schema, err := strategicpatch.NewPatchMetaFromStruct(corev1.Pod{})
	require.NoError(t, err)
	for _, seed := range round.Seeds("apply", *round.Specs) {
		r := newRandom(seed)
		var texts [3][]byte // the last manifest, the new one, and the pod
		for i := range texts {
			texts[i], err = json.Marshal(r.podFields(false))
			require.NoError(t, err)
		}
		change, err := strategicpatch.CreateThreeWayMergePatch(texts[0], texts[1], texts[2], schema, true)
		require.NoError(t, err)
		want, err := strategicpatch.StrategicMergePatch(texts[2], change, corev1.Pod{})
		require.NoError(t, err)
		got, err := patch.Strategic(copyOf(texts[2]), patch.Difference(copyOf(texts[0]), copyOf(texts[1])))
		require.NoError(t, err)
		text, err := json.Marshal(got)
		require.NoError(t, err)
		require.Equal(t, podOf(t, want, sorted), podOf(t, text, sorted), "%s: %s\n%s\n%s\nby %s", round.Name(seed), texts[0], texts[1], texts[2], change)
	}
}

// sorted sorts a pod's finalizers so that their order is ignored. kubectl apply does not send the order
// if nothing else about them differs.
func sorted(p *pod.Pod) { slices.Sort(p.Finalizers) }

// podOf normalizes a pod's JSON. It drops the fields that pod.Pod lacks and applies the edits.
func podOf(t *testing.T, text []byte, edits ...func(*pod.Pod)) string {
	var p pod.Pod
	require.NoError(t, json.Unmarshal(text, &p), "%s", text)
	for _, edit := range edits {
		edit(&p)
	}
	fields, err := json.Marshal(&p)
	require.NoError(t, err)
	return string(fields)
}

// podFields returns random pod fields that cover each merge strategy. If isPatch is set, it returns a patch.
func (r *random) podFields(isPatch bool) object {
	metadata, spec := object{"labels": r.texts(isPatch)}, object{"nodeSelector": r.texts(isPatch), "hostname": "h"}
	finalizers, others := r.subset("a/a", "a/b", "a/c", "a/d")
	metadata["finalizers"] = finalizers
	if isPatch && r.percent(50) {
		metadata["$deleteFromPrimitiveList/finalizers"] = others
	}
	spec["containers"] = r.named(isPatch, func(o object) {
		o["image"] = of("x", "y")(r)
		o["args"] = of([]any{"1"}, []any{"2", "3"})(r)
		o["env"] = r.named(isPatch, func(o object) { o["value"] = of("1", "2")(r) })
	})
	spec["schedulingGates"] = r.named(isPatch, func(object) {})
	spec["tolerations"] = []any{object{"key": of("a", "b")(r)}}
	for _, o := range []object{metadata, spec} {
		for _, name := range []string{"finalizers", "containers", "schedulingGates", "labels", "nodeSelector", "tolerations", "hostname"} {
			switch _, has := o[name]; {
			case has && r.percent(25):
				delete(o, name)
			case has && isPatch && r.percent(7):
				o[name] = nil
			case has && isPatch && r.percent(25):
				r.order(o, name)
			}
		}
	}
	return object{"metadata": metadata, "spec": spec}
}

// subset shuffles texts and splits it in two at a random position.
func (r *random) subset(texts ...any) (some, others []any) {
	r.Shuffle(len(texts), func(i, j int) { texts[i], texts[j] = texts[j], texts[i] })
	n := r.IntN(len(texts) + 1)
	return append([]any{}, texts[:n]...), append([]any{}, texts[n:]...)
}

// texts returns a random string map. If isPatch is set, the map may contain nulls or a $patch directive.
func (r *random) texts(isPatch bool) object {
	o := object{}
	keys, _ := r.subset("k", "l", "m")
	for _, key := range keys {
		o[key.(string)] = of("1", "2")(r)
		if isPatch && r.percent(20) {
			o[key.(string)] = nil
		}
	}
	if isPatch && r.percent(10) {
		o["$patch"] = of("replace", "delete", "merge")(r)
	}
	return o
}

// named returns a random list of named objects. If isPatch is set, the list may contain $patch directives.
func (r *random) named(isPatch bool, fill func(object)) []any {
	names, _ := r.subset("a", "b", "c", "d")
	items := []any{}
	for _, name := range names {
		o := object{"name": name}
		switch {
		case isPatch && r.percent(12):
			o["$patch"] = "delete"
		case isPatch && r.percent(2):
			delete(o, "name")
		default:
			fill(o)
		}
		items = append(items, o)
	}
	if isPatch && r.percent(5) {
		items = append(items, object{"$patch": of("replace", "merge", "drop")(r)})
	}
	return items
}

// order adds the $setElementOrder directive that kubectl edit sends with a list. The directive names
// all items of the resulting list, sometimes in a different order than the patch.
func (r *random) order(o object, name string) {
	items, ok := o[name].([]any)
	if !ok || name == "tolerations" {
		return
	}
	all := []any{}
	for _, item := range items {
		if fields, isObject := item.(object); isObject && fields["$patch"] != nil {
			continue
		} else if isObject {
			item = object{"name": fields["name"]}
		}
		all = append(all, item)
	}
	if name != "finalizers" && r.percent(50) {
		all = slices.Insert(all, r.IntN(len(all)+1), any(object{"name": "e"}))
	}
	if r.percent(10) {
		r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
	o["$setElementOrder/"+name] = all
}
