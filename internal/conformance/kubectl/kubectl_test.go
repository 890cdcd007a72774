// Package kubectl compares the output of sim/kubectl, byte for byte, with the API server's table printers
// and kubectl's get, describe and events code. The inputs are snapshots of random simulations, and random
// objects that exercise edge cases.
//
// The real printers read the clock, so they run in a synctest bubble set to the time of the snapshot.
// Ages are then exactly the same on both sides.
//
// To run more: go test ./kubectl -worlds 10000 -seed 7. A failure prints a command that reproduces it.
package kubectl

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/worlds"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

func init() { time.Local = time.UTC } // kubectl describe prints local time, but sim/kubectl prints UTC

// maxFailures is how many differences one test shows before it stops.
const maxFailures = 3

// eachWorld calls f once for each random seed of the test run. Each call runs in a new synctest bubble, so it has its
// own fake clock.
func eachWorld(t *testing.T, f func(j *comparer, seed uint64)) {
	pages, failures := 0, 0
	seeds := round.Seeds("world", *round.Worlds)
	for _, seed := range seeds {
		if failures >= maxFailures {
			break
		}
		synctest.Test(t, func(t *testing.T) {
			j := &comparer{t: t, seed: seed, Rand: rand.New(rand.NewPCG(seed, 1))}
			f(j, seed)
			pages += j.pages
			failures += j.failures
		})
	}
	t.Logf("%d worlds, %d pages compared", len(seeds), pages)
}

// TestSimulations compares kubectl's output for random simulations, each at three random times.
func TestSimulations(t *testing.T) {
	eachWorld(t, func(j *comparer, seed uint64) {
		c, err := worlds.New(seed)
		require.NoError(t, err)
		for range 3 {
			require.NoError(t, c.RunFor(time.Duration(j.Int64N(int64(worlds.Horizon)/2))))
			j.all(c)
		}
	})
}

// TestMadeUp compares kubectl's output for generated objects that are hard to print.
func TestMadeUp(t *testing.T) {
	eachWorld(t, func(j *comparer, _ uint64) {
		j.all(makeUp(&random{j.Rand, time.Now().Add(20 * 365 * 24 * time.Hour)}))
	})
}

// TestWatch compares the output of get -w for every revision of a simulation's pods and Jobs.
func TestWatch(t *testing.T) {
	eachWorld(t, func(j *comparer, seed uint64) {
		jobs, pods := newWatch(j.options()), newWatch(j.options())
		c, err := worlds.New(seed, func(e sim.WatchEvent) {
			now := sim.DefaultStart.Add(e.At)
			moveClock(now)
			switch o := e.Object.(type) {
			case *job.Job:
				jobs.real.print(realJobs([]*job.Job{o}))
				require.NoError(t, jobs.ours.Rows(now, o))
			case *pod.Pod:
				pods.real.print(realPods([]*pod.Pod{o}))
				require.NoError(t, pods.ours.Rows(now, o))
			}
		})
		require.NoError(t, err)
		require.NoError(t, c.RunFor(worlds.Horizon/4))
		j.same("get jobs -w", jobs.real.String(), jobs.out.String())
		j.same("get pods -w", pods.real.String(), pods.out.String())
	})
}

// moveClock advances the synctest bubble's clock to the given time.
func moveClock(to time.Time) { time.Sleep(time.Until(to)) }

// comparer compares the outputs of the real kubectl and sim/kubectl for one seed.
type comparer struct {
	*rand.Rand
	t               *testing.T
	seed            uint64
	pages, failures int
}

func (j *comparer) same(what, want, have string) {
	j.pages++
	if j.failures > 0 || want == have {
		return
	}
	j.failures++
	name, _, _ := strings.Cut(j.t.Name(), "/")
	assert.Equal(j.t, want, have, "kubectl %s\nto repeat: go test ./kubectl -run '^%s$' -scenario %s", what, name, round.Name(j.seed))
}

// sortedInPlace is the largest number of elements for which sort.Sort is stable.
const sortedInPlace = 12

// settled takes the output of kubectl describe and sorts the event rows that show the same age. It is needed for more
// than sortedInPlace events: kubectl describe orders events by their last timestamp with the unstable sort.Sort, while
// jobsim keeps events of the same second in the API server's order.
func settled(page string) string {
	lines := strings.Split(strings.TrimSuffix(page, "\n"), "\n")
	title := slices.Index(lines, "Events:")
	if title < 0 {
		return page
	}
	rows := lines[title+3:]
	age := func(row string) string { return strings.Fields(row)[2] }
	for start := 0; start < len(rows); {
		end := start + 1
		for end < len(rows) && age(rows[end]) == age(rows[start]) {
			end++
		}
		slices.Sort(rows[start:end])
		start = end
	}
	return strings.Join(lines, "\n") + "\n"
}

// cluster is the source of the objects that both kubectl implementations print.
type cluster interface {
	kubectl.Cluster
	Jobs(namespace string) []*job.Job
	Pods(namespace string) []*pod.Pod
	CronJobs(namespace string) []*cronjob.CronJob
	Events(namespace string) []jobsim.Event
}

// all compares the output of get, describe and events for all objects of a cluster.
func (j *comparer) all(c cluster) {
	moveClock(c.Now())
	jobs, pods, cronJobs, events := c.Jobs(""), c.Pods(""), c.CronJobs(""), c.Events("")
	j.tables(c, jobs, pods, cronJobs, events)
	server := newServer(jobs, pods, cronJobs, events)
	settle := func(page string) string { return page }
	if len(events) > sortedInPlace {
		settle = settled
	}
	for _, o := range jobs {
		ours := j.run(c, "describe", "-n", o.Namespace, "job/"+o.Name)
		j.same("describe job "+o.Name, settle(server.describeJob(j.t, &o.ObjectMeta)), settle(ours))
	}
	for _, o := range pods {
		ours := j.run(c, "describe", "-n", o.Namespace, "pod/"+o.Name)
		j.same("describe pod "+o.Name, settle(server.describePod(j.t, &o.ObjectMeta)), settle(ours))
	}
	for _, o := range cronJobs {
		ours := j.run(c, "describe", "-n", o.Namespace, "cronjob/"+o.Name)
		j.same("describe cronjob "+o.Name, settle(server.describeCronJob(j.t, &o.ObjectMeta)), settle(ours))
	}
	if len(events) > 0 {
		j.same("events -A", server.events(j.t, true), j.run(c, "events", "-A"))
	}
}

func (j *comparer) tables(c cluster, jobs []*job.Job, pods []*pod.Pod, cronJobs []*cronjob.CronJob, events []jobsim.Event) {
	for _, table := range []struct {
		name string
		real objects
		ours []jobsim.Object
	}{
		{"get jobs", realJobs(jobs), c.Objects("Job", "")},
		{"get pods", realPods(pods), c.Objects("Pod", "")},
		{"get cronjobs", realCronJobs(cronJobs), c.Objects("CronJob", "")},
		{"get events", realEvents(events), c.Objects("Event", "")},
		{"get nodes", realNodes(c.Objects("Node", "")), c.Objects("Node", "")},
	} {
		options := j.options()
		real := newPrinter(options)
		real.print(table.real)
		var ours bytes.Buffer
		require.NoError(j.t, kubectl.WriteTable(&ours, c.Now(), table.ours, options))
		j.same(table.name, real.String(), ours.String())
	}
}

// options returns random flags for kubectl get.
func (j *comparer) options() kubectl.TableOptions {
	o := kubectl.TableOptions{
		Wide: j.IntN(2) == 0, NoHeaders: j.IntN(5) == 0, WithNamespace: j.IntN(3) == 0,
		WithKind: j.IntN(4) == 0, ShowLabels: j.IntN(4) == 0,
	}
	if j.IntN(4) == 0 {
		o.LabelColumns = []string{"app", "batch.kubernetes.io/job-name"}
	}
	return o
}

// run returns the output of sim/kubectl for the given arguments.
func (j *comparer) run(c kubectl.Cluster, args ...string) string {
	var b bytes.Buffer
	require.NoError(j.t, kubectl.Run(c, &b, args...), args)
	return b.String()
}

// watch holds the real printer and jobsim's printer for the same kubectl get -w.
type watch struct {
	real *printer
	ours *kubectl.Watch
	out  bytes.Buffer
}

func newWatch(o kubectl.TableOptions) *watch {
	w := &watch{real: newPrinter(o)}
	w.ours = kubectl.NewWatch(&w.out, o)
	return w
}
