package release

import (
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/exp/apidiff"
)

// lostComparisons lists the public types that go-cmp could compare in the release, but on which it panics today.
func lostComparisons(released, today *apidiff.Module) (messages []string) {
	before := publicTypes(released)
	for name, now := range publicTypes(today) {
		old := before[name]
		// A type whose pointers lead to unexported fields can still be compared while those pointers are nil.
		if old == nil || len(hiddenFields(old, false)) > 0 {
			continue
		}
		added := hiddenFields(now, true)
		for known := range hiddenFields(old, true) {
			delete(added, known)
		}
		maps.Copy(added, hiddenFields(now, false))
		for _, field := range added {
			messages = append(messages, name+": go-cmp panics on the unexported field "+field)
		}
	}
	return messages
}

// publicTypes returns the exported types of the module's public packages by their qualified names.
func publicTypes(m *apidiff.Module) map[string]types.Type {
	found := map[string]types.Type{}
	for _, p := range m.Packages {
		for _, name := range p.Scope().Names() {
			t, isType := p.Scope().Lookup(name).(*types.TypeName)
			if isType && t.Exported() && !strings.Contains(p.Path(), "/internal/") {
				found[p.Path()+"."+name] = t.Type()
			}
		}
	}
	return found
}

// hiddenFields maps each struct on which go-cmp would panic in a value of the type to its first unexported field.
// It follows pointers, slices and maps only if isDeep is true.
func hiddenFields(top types.Type, isDeep bool) map[string]string {
	found := map[string]string{}
	seen := map[types.Type]bool{}
	for queue := []types.Type{top}; len(queue) > 0; queue = queue[1:] {
		t := queue[0]
		if seen[t] || hasEqual(t) {
			continue
		}
		seen[t] = true
		switch u := t.Underlying().(type) {
		case *types.Struct:
			for field := range u.Fields() {
				if !field.Exported() && field.Name() != "_" {
					found[types.Unalias(t).String()] = field.Name()
					break
				}
				queue = append(queue, field.Type())
			}
		case *types.Array:
			queue = append(queue, u.Elem())
		case interface{ Elem() types.Type }:
			if isDeep {
				queue = append(queue, u.Elem())
			}
		}
	}
	return found
}

// hasEqual reports whether the type has an Equal method that go-cmp uses.
func hasEqual(t types.Type) bool {
	method := types.NewMethodSet(t).Lookup(nil, "Equal")
	if method == nil {
		return false
	}
	params := method.Type().(*types.Signature).Params()
	return params.Len() == 1 && types.AssignableTo(t, params.At(0).Type())
}

func TestHiddenFieldIsNoticed(t *testing.T) {
	const kubelet, start = root + "/pod/kubelet", "type Observation struct {"
	dir := unpack(t, checkout(t), lastRelease)
	released := api(t, dir, kubelet)
	file := filepath.Join(dir, "pod", "kubelet", "kubelet.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	lost := []string{kubelet + ".Observation: go-cmp panics on the unexported field planted"}
	for replacement, want := range map[string][]string{
		start + "planted bool":                   lost,
		start + "Added []struct{ planted bool }": lost,
		start + "Added time.Time":                nil,
		"func (Observation) Equal(Observation) bool { return true }\n" + start + "planted bool":   nil,
		"func (*Observation) Equal(*Observation) bool { return true }\n" + start + "planted bool": lost,
	} {
		require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), start, replacement, 1)), 0o644))
		assert.Equal(t, want, breaks(released, api(t, dir, kubelet)), replacement)
	}
}
