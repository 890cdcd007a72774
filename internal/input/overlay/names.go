package overlay

import (
	"regexp"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/input/document"
)

// An identity is the part of an object that stays the same in an overlay that renames nothing.
type identity struct{ kind, name string }

// contentHash matches the suffix that Kustomize gives a generated ConfigMap or Secret.
var contentHash = regexp.MustCompile(`(-[245-9bcdfghkmt]{10})+$`)

func identify(kind, name string) identity {
	switch kind {
	case "Namespace": // the namespace of a kustomization replaces the name
		name = ""
	case "ConfigMap", "Secret":
		name = contentHash.ReplaceAllString(name, "")
	}
	return identity{kind, name}
}

func identityOf(n *document.Node) identity { return identify(n.GetText("kind"), nameOf(n)) }

// declarations holds the real path of the file that declares each object of an overlay.
type declarations map[identity]string

// declarations returns nil if the overlay may rename an object, or if two of its objects have the same identity.
func (o *Overlay) declarations(files parsedFiles) declarations {
	declared := declarations{}
	count := 0
	add := func(id identity, path string) {
		declared[id] = realPath(path)
		count++
	}
	for _, k := range o.reached {
		if k.mayRename() {
			return nil
		}
		for _, path := range k.resources {
			for _, n := range files.objectsOf(path) {
				add(identityOf(n), path)
			}
		}
		for _, g := range k.refs.ConfigMapGenerator {
			add(identify("ConfigMap", g.Name), k.file)
		}
		for _, g := range k.refs.SecretGenerator {
			add(identify("Secret", g.Name), k.file)
		}
	}
	if len(declared) < count {
		return nil
	}
	return declared
}

// cover reports whether each of the rendered objects has a declaration of its own.
func (d declarations) cover(objects []*document.Node) bool {
	isTaken := map[identity]bool{}
	for _, n := range objects {
		id := identityOf(n)
		if d[id] == "" || isTaken[id] {
			return false
		}
		isTaken[id] = true
	}
	return true
}

// mayRename reports whether the kustomization may change the identity of an object, or generate one with a plugin.
func (k *kustomization) mayRename() bool {
	r := k.refs
	maySetAnyField := len(r.Replacements)+len(r.Transformers)+len(r.Configurations)+len(r.Crds) > 0 ||
		slices.ContainsFunc(r.Labels, func(l labelSet) bool { return len(l.Fields) > 0 })
	return r.NamePrefix+r.NameSuffix != "" || maySetAnyField || len(r.Generators) > 0 ||
		slices.ContainsFunc(slices.Concat(r.Patches, r.PatchesJSON6902), k.patchMayRename)
}

// identityPointer matches a JSON pointer to the kind or name of an object, or to a value that contains one of them.
var identityPointer = regexp.MustCompile(`^[^/]*(/|/kind|/metadata|/metadata/name)?$`)

func (k *kustomization) patchMayRename(p patch) bool {
	text := []byte(p.Patch)
	if p.Path != "" {
		text = bounded.ReadRegular(k.localPath(p.Path))
	}
	type operation struct{ Path string }
	var operations []operation
	if yaml.Unmarshal(text, &operations) != nil || len(operations) == 0 {
		isMergePatch := len(objectsIn(text)) > 0 // it needs an option such as allowNameChange
		return !isMergePatch || len(p.Options) > 0
	}
	return slices.ContainsFunc(operations, func(op operation) bool { return identityPointer.MatchString(op.Path) })
}
