package cmdinput

import (
	"reflect"
	"slices"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
)

// oneCluster returns the input that a Cluster document runs together with the objects of an overlay, or with the
// unrendered objects if overlay is "". Overlays that agree with the first overlay share its result.
func (r *Repository) oneCluster(overlay string) *load.Input {
	if in := r.clusters[overlay]; in != nil {
		return in
	}
	indexes := r.inOneCluster(overlay)
	in := r.filterObjects(func(i int) bool { _, isFound := slices.BinarySearch(indexes, i); return isFound })
	r.joinSurroundings(in, overlay)
	if name := overlayOf(r.Origins[0]); name != overlay {
		first := r.oneCluster(name)
		if slices.Equal(in.Objects, first.Objects) && slices.Equal(in.PolicyPlaces, first.PolicyPlaces) && reflect.DeepEqual(in.Policies, first.Policies) {
			in = first
		}
	}
	field.Put(&r.clusters, overlay, in)
	return in
}

// inOneCluster returns the sorted indexes of the objects in oneCluster. Objects with the same manifest or the same ID
// are variants, and only one overlay's renderings run: the given overlay if it has any, or else the first.
func (r *Repository) inOneCluster(overlay string) (indexes []int) {
	sourceOf := func(o manifest.Origin) manifest.Place { return manifest.Place{File: o.File, Line: o.Line} }
	chosen := map[any]string{} // the overlay for each source and for each ID
	for i, origin := range r.Origins {
		for _, key := range []any{sourceOf(origin), r.idAt(i)} {
			if _, isTaken := chosen[key]; !isTaken || overlayOf(origin) == overlay {
				chosen[key] = overlayOf(origin)
			}
		}
	}
	for i, origin := range r.Origins {
		own, id := overlayOf(origin), r.idAt(i)
		if chosen[sourceOf(origin)] == own && (chosen[id] == own || id.Name == "") { // generated names never collide
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// joinSurroundings gives in the policies and neighbors of all its overlays. If several of them have a policy with the
// same ID, the given overlay overrides the others.
func (r *Repository) joinSurroundings(in *load.Input, overlay string) {
	in.Policies, in.PolicyPlaces, in.Neighbors = nil, nil, slices.Clone(r.Neighbors)
	positionOf := map[any]int{} // indexes in in.Policies
	isSameOverlay := func(a, b manifest.Origin) bool { return overlayOf(a) == overlayOf(b) }
	for _, origin := range slices.CompactFunc(slices.Clone(in.Origins), isSameOverlay) {
		inv := hidden.Of(&origin).Inventory()
		in.Neighbors = append(in.Neighbors, inv.Neighbors...)
		policies, places := r.Policies, r.PolicyPlaces
		if inv.Overlay != "" {
			policies, places = renderedPolicies(inv)
		}
		for i, p := range policies {
			id := whatif.IDOf(reflect.TypeOf(p).String(), p.GetObjectMeta())
			if position, isKnown := positionOf[id]; !isKnown {
				positionOf[id] = len(in.Policies)
				in.Policies, in.PolicyPlaces = append(in.Policies, p), append(in.PolicyPlaces, places[i])
			} else if inv.Overlay == overlay {
				in.Policies[position], in.PolicyPlaces[position] = p, places[i]
			}
		}
	}
}
