package sim

import (
	"fmt"
	"reflect"

	"github.com/google/go-cmp/cmp"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Guard notices writes of stored objects that were not made by their table, by
// whatever way: it keeps a deep copy of each object as of its latest revision, and
// compares the object with that.
type Guard struct {
	cluster  *Cluster
	report   func(string)
	compares []func(rows int)
	stored   int // objects that there are
	notices  int // revisions since all were compared
	stopped  bool
	written  jobsim.Object // the latest revision, before any component saw it
}

// comparedEvery is after how many revisions all objects of the store are compared,
// or after as many as there are objects: that of the revision is compared at each.
const comparedEvery = 64

// Which rows are compared.
const (
	storedRows = iota
	allRows    // also the removed ones, which can still be looked at
)

// Compare compares every object that there is or was.
func (g *Guard) Compare() { g.compare(allRows) }

func (g *Guard) compare(rows int) {
	for _, compare := range g.compares {
		compare(rows)
	}
}

// Stop ends the guard.
func (g *Guard) Stop() { g.stopped, g.compares = true, nil }

// GuardStore starts to guard the objects of a new cluster. It reports each illegal write once, with
// the object's kind and name and the difference.
func GuardStore(c *Cluster, report func(string)) *Guard {
	g := &Guard{cluster: c, report: report}
	c.archiveBatch = 0 // also check that archived pods come back unchanged
	c.Watch(func(e WatchEvent) {
		if !g.stopped {
			switch o := e.Object.(type) {
			case *job.Job:
				g.written = clone.Of(o)
			case *pod.Pod:
				g.written = clone.Of(o)
			case *cronjob.CronJob:
				g.written = clone.Of(o)
			}
		}
	})
	g.compares = []func(int){guardTable(g, &c.store.Jobs), guardTable(g, &c.store.Pods), guardTable(g, &c.store.CronJobs)}
	return g
}

// noticed counts a revision.
func (g *Guard) noticed(t store.ChangeType) {
	switch t {
	case store.Added:
		g.stored++
	case store.Deleted:
		g.stored--
	}
	if g.notices++; g.notices >= max(comparedEvery, g.stored) {
		g.notices = 0
		g.compare(storedRows)
	}
}

// guardTable keeps the copies of one table. It returns the function that compares them.
func guardTable[T any](g *Guard, t *store.Table[T]) func(rows int) {
	copies := map[*store.Row[T]]*T{}
	differs := func(was, is *T) bool {
		if was == nil || reflect.DeepEqual(was, is) {
			return false
		}
		m := store.AsObject(was).GetObjectMeta()
		g.report(fmt.Sprintf("%s: %s %s/%s was written past its table (-revision +now):\n%s",
			g.cluster.Elapsed(), t.Kind().Name, m.Namespace, m.Name, cmp.Diff(was, is)))
		return true
	}
	compare := func(r *store.Row[T], is *T) {
		if differs(copies[r], is) {
			copies[r] = clone.Of(is)
		}
	}
	t.Subscribe(func(c store.Change[T]) {
		if g.stopped {
			return
		}
		if c.Old != nil {
			compare(c.Row, c.Old)
		}
		differs(any(g.written).(*T), c.Row.Snapshot()) // the other subscribers ran in between
		copies[c.Row] = clone.Of(c.Row.Get())
		g.noticed(c.Type)
	})
	return func(rows int) {
		for r := range t.All("") {
			compare(r, r.Get())
		}
		if rows == allRows {
			for r := range copies {
				compare(r, r.Get())
			}
		}
	}
}
