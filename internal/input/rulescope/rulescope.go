// Package rulescope decides which Workload rules reach a container, without running it. The commands lint and
// whatif follow it, so that the Workload of one manifest does not change the verdict about another.
package rulescope

import (
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/inspect"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Document is a Workload or Cluster document of the input.
type Document struct {
	// File and Line say where the document begins.
	File string
	Line int
	// Manifest is the file that the document is in, or beside which it is stored. It is empty if there is
	// none, and for --workload.
	Manifest string
	// LacksObjects is set if the document is stored beside a manifest that has added no object to the input, such as
	// a patch or an excluded file.
	LacksObjects bool
	// Script is nil for a Cluster document.
	Script *workload.Script
	// IsDropped is set for a Cluster document that another one overrides.
	IsDropped bool
}

// BelongsTo reports whether the document was written for the object's manifest, or for a patch in its overlay.
func (d *Document) BelongsTo(o manifest.Origin) bool {
	if d.LacksObjects {
		return filepath.Dir(d.Manifest) == hidden.Of(&o).Inventory().Overlay
	}
	return d.Manifest == filepath.Clean(o.File)
}

// Place returns the document's file for a message, with the line unless it is the first.
func (d *Document) Place() string {
	if d.Line > 1 {
		return document.Position(d.File, d.Line)
	}
	return document.Position(d.File, 0)
}

// A rule is one rule of a document.
type rule struct {
	workload.ScriptRule
	document *Document
	position int
	// hasManifest is set if the document belongs to an object. isForOwn is set if the rule was written for such an
	// object, and isForFolder if it was written for an object in the document's folder.
	hasManifest, isForOwn, isForFolder bool
}

// isBorrowedBy reports whether a rule that matches the object was written for another one. hasOwnRule says whether
// the object's own Workload matches it too.
func (r *rule) isBorrowedBy(origin manifest.Origin, hasOwnRule bool) bool {
	if !r.hasManifest || r.document.BelongsTo(origin) {
		return false
	}
	return r.isForOwn || hasOwnRule || (r.isForFolder && !r.sharesFolderWith(origin))
}

func (r *rule) sharesFolderWith(origin manifest.Origin) bool {
	return filepath.Dir(r.document.File) == filepath.Dir(origin.File)
}

// isMeantFor reports whether the rule matches the object, or would do so if no CronJob or overlay added to its name.
func (r *rule) isMeantFor(o jobsim.Object, origin manifest.Origin) bool {
	t := targetOf(o)
	mayBeRenamed := hidden.Of(&origin).Inventory().Overlay != ""
	hasPlainName := r.Namespace == "" && r.Job == o.GetObjectMeta().Name
	return t.mayMatch(r.ScriptRule) || hasPlainName || (mayBeRenamed && r.namesPartOf(t))
}

// namesPartOf reports whether the name in the rule's field job is a part of the name of the target's Job.
func (r *rule) namesPartOf(t target) bool {
	return t.job != "" && strings.Contains(t.job, strings.Trim(r.Job, "-*"))
}

// A Scope holds the rules of an input in the order in which they were read.
type Scope struct {
	rules []*rule
	// MayScale is set if an Indexed Job may get more indexes while it runs.
	MayScale bool
}

// New returns the scope of the documents' rules in one cluster, where the first matching rule applies.
func New(documents ...*Document) *Scope {
	s := new(Scope)
	for _, d := range documents {
		if d.Script == nil {
			continue
		}
		for i, r := range d.Script.Rules {
			s.rules = append(s.rules, &rule{ScriptRule: r, document: d, position: i})
		}
	}
	return s
}

// Separate makes borrowed rules come last, after an object's other rules and its annotated run time.
func (s *Scope) Separate(objects []jobsim.Object, origins []manifest.Origin) {
	for _, r := range s.rules {
		r.hasManifest = r.document.LacksObjects || slices.ContainsFunc(origins, r.document.BelongsTo)
		r.isForOwn = r.document.LacksObjects
		for i, o := range objects {
			if !r.isForOwn && r.sharesFolderWith(origins[i]) && r.isMeantFor(o, origins[i]) {
				r.isForFolder = true
				r.isForOwn = r.document.BelongsTo(origins[i])
			}
		}
	}
}

// A match says what becomes of a rule that may select an object's pods.
type match struct {
	*rule
	isBorrowed bool
	// named counts the containers that the rule's pattern selects. reached lists those that the rule also applies
	// to, and described those for which it says how a run ends.
	named              int
	reached, described []string
	// hiddenBy is an earlier rule that takes one of the named containers, or nil.
	hiddenBy *rule
	// inside says which parts of the rule each container uses.
	inside []inspect.Reach
}

// matchesOf returns the rules that may select the target's pods, in the order in which they are tried.
func (s *Scope) matchesOf(t target, origin manifest.Origin) []*match {
	var own, borrowed []*match
	matching := slices.DeleteFunc(slices.Clone(s.rules), func(r *rule) bool { return !t.mayMatch(r.ScriptRule) })
	hasOwnRule := slices.ContainsFunc(matching, func(r *rule) bool { return r.document.BelongsTo(origin) })
	for _, r := range matching {
		if r.isBorrowedBy(origin, hasOwnRule) {
			borrowed = append(borrowed, &match{rule: r, isBorrowed: true})
		} else {
			own = append(own, &match{rule: r})
		}
	}
	all := slices.Concat(own, borrowed)
	_, spec, a := firstrun.Attempt(t.object)
	a.Index = t.lastIndex
	if s.MayScale && a.Index >= 0 {
		a.Index = math.MaxInt32
	}
	runTime, _ := firstrun.RunTime(t.object)
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		a.Container = c.Name
		isAnnotated := runTime > 0 && firstrun.IsRegular(spec, c.Name)
		var winner *rule
		for _, m := range all {
			if !matches(m.Container, c.Name, forAll) {
				continue
			}
			m.named++
			if winner != nil {
				m.hiddenBy = winner
			} else if !m.isBorrowed || !isAnnotated {
				m.apply(a)
				if t.alwaysMatches(m.ScriptRule) {
					winner = m.rule
				}
			}
		}
	}
	return all
}

// apply records that the rule is tried for the attempt's container.
func (m *match) apply(a workload.Attempt) {
	reach := reachIn(m.Run, a)
	m.inside = append(m.inside, reach)
	if reach.Applies {
		m.reached = append(m.reached, a.Container)
	}
	if reach.DecidesEnd {
		m.described = append(m.described, a.Container)
	}
}

func reachIn(w workload.Workload, a workload.Attempt) inspect.Reach {
	started, err := workload.Start(w)
	if err != nil { // the simulation reports the error
		return inspect.Reach{Applies: true, DecidesEnd: true}
	}
	return hidden.Of(started).Reach(a)
}

// ScriptFor returns the rules that reach the objects, which share a cluster, or nil if there are none.
func (s *Scope) ScriptFor(objects []jobsim.Object, origins []manifest.Origin) (script *workload.Script) {
	for i, o := range objects {
		t := targetOf(o)
		for _, m := range s.matchesOf(t, origins[i]) {
			if len(m.reached) == 0 {
				continue
			}
			if script == nil {
				script = new(*m.document.Script) // with the document's notes
				script.Rules = nil
			}
			r := m.ScriptRule
			if len(objects) > 1 {
				r = t.pin(r)
			}
			if len(m.reached) == m.named {
				script.Rules = append(script.Rules, r)
				continue
			}
			for _, name := range m.reached {
				r.Container = name
				script.Rules = append(script.Rules, r)
			}
		}
	}
	return script
}

// Coverage reports whether a workload reaches any container of the object. It also returns the containers for
// which the workload does not say how a run ends, so that their annotation or command decides. The script may be nil.
func Coverage(script *workload.Script, o jobsim.Object) (isReached bool, undescribed []string) {
	s := New(&Document{Script: script})
	s.MayScale = true
	var described []string
	for _, m := range s.matchesOf(targetOf(o), manifest.Origin{}) {
		isReached = isReached || len(m.reached) > 0
		described = append(described, m.described...)
	}
	spec := firstrun.PodSpec(o)
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		isLeftToElse := script != nil && script.Else != nil && reachIn(script.Else, workload.Attempt{Container: c.Name}).DecidesEnd
		if !slices.Contains(described, c.Name) && !isLeftToElse {
			undescribed = append(undescribed, c.Name)
		}
	}
	return isReached, undescribed
}

// Lender returns the file of a rule that the object borrows, or "" if there is none.
func (s *Scope) Lender(o jobsim.Object, origin manifest.Origin) string {
	file, _ := filepath.Abs(origin.File) // the input may have one file under two names
	for _, m := range s.matchesOf(targetOf(o), origin) {
		if !m.isBorrowed || len(m.reached) == 0 {
			continue
		}
		if other, _ := filepath.Abs(m.document.Manifest); other != file {
			return m.document.File
		}
	}
	return ""
}
