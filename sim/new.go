package sim

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/block"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/workload"
)

// New returns a new cluster with the given configuration. If cfg is invalid, the error lists every
// problem.
func New(cfg Config) (*Cluster, error) {
	c := new(Cluster)
	if err := c.start(cfg, newMemory()); err != nil {
		return nil, err
	}
	return c, nil
}

// Reset discards the cluster's state and reinitializes it as [New] would. It reuses memory, which
// reduces allocations when you run many simulations in a row. Values that the cluster returned
// earlier remain valid.
//
// If cfg is invalid, Reset returns an error and leaves a zero Cluster. If the cluster is in use,
// Reset returns an error and changes nothing. A cluster is in use during a run, inside a loop over
// [Cluster.Revisions] or [Cluster.Slots], and while a [Live] drives it.
func (c *Cluster) Reset(cfg Config) error {
	switch {
	case c == nil:
		return errZeroCluster
	case c.running || c.loops > 0 || c.live != nil || c.calling != "":
		return errors.New("sim: Reset: the cluster is in use")
	}
	m := c.memory
	if m == nil {
		m = newMemory()
	}
	m.take(c)
	*c = Cluster{}
	if err := c.start(cfg, m); err != nil {
		*c = Cluster{}
		return err
	}
	return nil
}

// memory is what a cluster leaves to the next one: room, and values that never change.
type memory struct {
	kubelet    sharingKubelet
	workers    []*podWorker // of kubelets, without a pod
	view       *pod.Pod     // room for a podView
	decisions  [4]*podNotes // the latest ones of kubelets, the newest first
	notes      block.Of[jobsim.EventNote]
	conditions block.Of[pod.Condition]
	events     eventChunk // room for the first chunk
	// rows and observed are room for a sync of the Job controller.
	rows     []*podRow
	observed []*pod.Pod
	ended    []*podRow // room for endedPods.waiting
}

// sharingKubelet decides as a Kubelet does. What pods have in common it makes once.
type sharingKubelet interface {
	Sync(kubelet.Kubelet, kubelet.Observation) kubelet.Decision
}

func newMemory() *memory { return &memory{kubelet: share.NewKubelet().(sharingKubelet)} }

// take empties what the cluster leaves.
func (m *memory) take(c *Cluster) {
	m.events = c.recorder.first.emptied()
	m.rows, m.observed = emptied(c.jobController.rows), emptied(c.jobController.observed)
	m.ended = emptied(c.ended.waiting)
	m.view = nil // it has the last pod that was copied
	kept := min(len(m.workers), mostWorkers)
	clear(m.workers[kept:])
	m.workers = m.workers[:kept]
	for _, w := range m.workers {
		clear(w.runs)
		clear(w.containers)
		*w = podWorker{runs: w.runs, containers: w.containers}
	}
}

// mostKept is how many elements a list may have that is left to the next cluster, and mostWorkers
// how many workers are. More would cost each small run the time to empty them.
const (
	mostKept    = 1024
	mostWorkers = 64
)

// taken is the room of a list, which is the caller's from now on.
func taken[T any](room *[]T) []T {
	list := *room
	*room = nil
	return list
}

// emptied is the room of a list.
func emptied[T any](list []T) []T {
	if cap(list) > mostKept {
		return nil
	}
	clear(list[:cap(list)])
	return list[:0]
}

// store has the tables of the kinds that every cluster has, and room for the lists of all
// tables and controllers.
type store struct {
	jobs        table[job.Job, jobDerived]
	pods        table[pod.Pod, podDerived]
	cronJobs    table[cronjob.CronJob, cronJobDerived]
	tables      [4]anyTable
	controllers [12]controller
}

// start makes a zero cluster a new one.
func (c *Cluster) start(cfg Config, m *memory) error {
	cfg, err := cfg.withDefaults()
	work, workErr := workload.Start(cfg.Workload)
	if err := errors.Join(err, workErr); err != nil {
		return err
	}
	c.cfg, c.workload, c.memory, c.admissions = cfg, work, m, admissions
	c.faults, c.meddled = newFaults(&cfg), cfg.Intercept != nil || len(cfg.Faults) > 0
	c.tables, c.controllers = c.store.tables[:0], c.store.controllers[:0]
	for i := range kinds {
		c.tables = append(c.tables, kinds[i].open(c, &kinds[i]))
	}
	// The order of those that subscribe is that in which they are notified.
	for _, t := range c.tables {
		t.observe((*Cluster).notifyWatchers)
	}
	startNumbering(c)
	startTotals(c)
	startRecords(c)
	startEndedPods(c)
	startWeighing(c)
	for _, start := range controllers {
		c.controllers = append(c.controllers, start(c))
	}
	if len(cfg.WatchLag) > 0 {
		if err := c.checkWatchLag(); err != nil {
			return err
		}
	}
	c.begin()
	return nil
}

// checkWatchLag refuses a lag of what has no informer, and one below 0.
func (c *Cluster) checkWatchLag() error {
	for _, who := range slices.Sorted(maps.Keys(c.cfg.WatchLag)) {
		switch lag := c.cfg.WatchLag[who]; {
		case !slices.Contains(c.informed, who):
			return fmt.Errorf("sim.Config.WatchLag: Unsupported value: %q: supported values: %q", who, c.informed)
		case lag < 0:
			return fmt.Errorf("sim.Config.WatchLag[%s]: Invalid value: %v: must be greater than or equal to 0", who, lag)
		}
	}
	return nil
}
