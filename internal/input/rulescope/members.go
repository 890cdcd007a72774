package rulescope

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

// members holds the objects of an input, so that they can be found by name and by place.
type members struct {
	byName map[string][]*member
	homes  []*home
	// homesIn holds the homes by each of their places.
	homesIn map[string][]*home
}

// A member is a Job, CronJob or Pod of the input.
type member struct {
	target
	kind   string
	origin manifest.Origin
	home   *home
	// hasNamespace is false if kubectl -n may still move the object. isAnnotated is set if the object
	// has an annotated run time.
	hasNamespace, isAnnotated bool
}

// A home holds the objects that come from the same files, and that therefore rank the rules alike.
type home struct {
	members []*member
	// paths holds the absolute paths of the files. places also holds all folders around them.
	paths, places []string
	own, borrowed lazyOrder
}

func newMembers(objects []jobsim.Object, origins []manifest.Origin) *members {
	all := &members{byName: map[string][]*member{}, homesIn: map[string][]*home{}}
	homes := map[string]*home{}
	for i, o := range objects {
		key := strings.Join(FilesOf(origins[i]), "\x00")
		if homes[key] == nil {
			homes[key] = all.addHome(pathsOf(origins[i]))
		}
		m := &member{target: targetOf(o), origin: origins[i], home: homes[key]}
		m.kind, _, _ = firstrun.Attempt(o)
		runTime, _ := firstrun.RunTime(o) // an invalid value counts as no annotation
		m.hasNamespace, m.isAnnotated = o.GetObjectMeta().Namespace != "", runTime > 0
		m.home.members = append(m.home.members, m)
		all.byName[firstrun.Name(o)] = append(all.byName[firstrun.Name(o)], m)
	}
	return all
}

func (all *members) addHome(paths []string) *home {
	h := &home{paths: paths, places: []string{everywhere}}
	for _, place := range paths {
		for ; !slices.Contains(h.places, place); place = filepath.Dir(place) { // the root is its own folder
			h.places = append(h.places, place)
		}
	}
	for _, place := range h.places {
		all.homesIn[place] = append(all.homesIn[place], h)
	}
	all.homes = append(all.homes, h)
	return h
}

// of returns the member from which the attempt's pod comes, or nil if there is none.
func (all *members) of(a *workload.Attempt) *member {
	if a.Job == "" {
		return all.named("pod", a.Namespace, a.Pod)
	}
	if m := all.named("job", a.Namespace, a.Job); m != nil {
		return m
	}
	return all.named("cronjob", a.Namespace, hidden.Of(a).CronJob)
}

// named returns the member of that kind and name, or nil. It also finds a member by its
// generateName. A member without a namespace counts in each namespace.
func (all *members) named(kind, namespace, name string) (found *member) {
	list := all.byName[name]
	if prefix := len(name) - firstrun.GeneratedLength; list == nil && prefix > 0 {
		list = all.byName[name[:prefix]+"*"]
	}
	for _, m := range list {
		if m.kind != kind || m.hasNamespace && m.namespace != namespace {
			continue
		}
		if found == nil || m.hasNamespace && !found.hasNamespace {
			found = m
		}
	}
	return found
}

// Has reports whether the attempt belongs to a Job, CronJob or Pod of the input.
func (s *Scope) Has(a workload.Attempt) bool { return s.members.of(&a) != nil }
