package promises

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim"
)

// An embedder stores a Job and its pods without the simulator, as docs/embedding.md describes.
type embedder struct {
	job.Observation
	created  int
	released map[jobsim.UID]bool
}

func (s shape) embed() *embedder {
	j := s.job()
	ok(j.Prepare())
	return &embedder{Observation: job.Observation{Job: j, Now: sim.DefaultStart}, released: map[jobsim.UID]bool{}}
}

// steps returns the steps that carry out the decision, in the manual's order.
func (e *embedder) steps(d job.Decision) (steps []func()) {
	for _, deletion := range d.Delete {
		if deletion.Uncounted {
			steps = append(steps, func() { deletion.Pod.Finalizers = nil })
		}
		steps = append(steps, func() { e.delete(deletion.Pod) })
	}
	for _, creation := range d.Create {
		steps = append(steps, func() { e.create(creation) })
	}
	if d.Status != nil {
		steps = append(steps, func() { e.Job.Status = *d.Status })
	}
	for _, p := range d.Release {
		steps = append(steps, func() {
			p.Finalizers = nil
			e.released[p.UID] = true
		})
	}
	if d.Final != nil {
		steps = append(steps, func() { e.Job.Status = *d.Final })
	}
	return append(steps, func() { e.Backoff = d.Backoff })
}

func (e *embedder) create(creation job.Creation) {
	e.created++
	p := e.Job.NewPod(creation)
	p.Name = fmt.Sprint(p.GenerateName, e.created)
	p.UID = jobsim.UID(p.Name)
	p.CreationTimestamp = e.Now
	p.Status.Phase = pod.Running
	e.Pods = append(e.Pods, p)
}

func (e *embedder) delete(p *pod.Pod) {
	p.DeletionTimestamp = new(e.Now)
	e.end(p, pod.Failed, 143)
}

func (e *embedder) end(p *pod.Pod, phase pod.Phase, code int32) {
	end := pod.ContainerState{Terminated: &pod.ContainerStateTerminated{ExitCode: code, FinishedAt: e.Now}}
	p.Status = pod.Status{Phase: phase, ContainerStatuses: []pod.ContainerStatus{{Name: "main", State: end}}}
}

// tick lets five seconds pass. A pod ends after a minute, and every third pod fails.
func (e *embedder) tick(event string) {
	e.Now = e.Now.Add(5 * sec)
	elapsed := e.Now.Sub(sim.DefaultStart)
	e.Job.Spec.Suspend = new(event == "suspend" && (elapsed-eventAt-pause/2).Abs() < pause/2)
	if event == "evict" && elapsed == eventAt.Truncate(sec) && len(e.Pods) > 0 {
		e.delete(e.Pods[0])
	}
	for i, p := range e.Pods {
		switch {
		case p.IsTerminal() || e.Now.Sub(p.CreationTimestamp) < time.Minute:
		case i%3 == 1:
			e.end(p, pod.Failed, 1)
		default:
			e.end(p, pod.Succeeded, 0)
		}
	}
}

// docs/embedding.md: It is safe for your process to stop between any two steps. The next sync continues from the
// stored state, and no pod is counted twice.
func TestEmbedderStops(t *testing.T) {
	matrix(t, func(s shape) {
		for seed := range uint64(3) {
			e := s.embed()
			r := rand.New(rand.NewPCG(seed, 0))
			for syncs := 0; !e.Job.Status.Finished(); syncs++ {
				want(syncs < 1000, "the Job does not finish: %+v", e.Job.Status)
				for _, step := range e.steps(job.Controller{}.Reconcile(e.Observation)) {
					if r.IntN(4) == 0 {
						e.Backoff = backoff.Record{} // the process stops, and loses its memory
						break
					}
					step()
				}
				e.tick(s.event)
			}
			counts := map[pod.Phase]int32{}
			for _, p := range e.Pods {
				if e.released[p.UID] {
					counts[p.Status.Phase]++
				}
			}
			same("succeeded", e.Job.Status.Succeeded, counts[pod.Succeeded])
			same("failed", e.Job.Status.Failed, counts[pod.Failed])
			same("the end", e.Job.Status.FinishedCondition().Type, job.Complete)
		}
	})
}

// kubelet.Kubelet.Sync: It is a pure function: it modifies nothing, and equal Observations give equal Decisions.
func TestSyncIsPure(t *testing.T) {
	matrix(t, func(s shape) {
		e := s.embed()
		e.create(job.Controller{}.Reconcile(e.Observation).Create[0])
		p := e.Pods[0]
		p.Status = pod.Status{Phase: pod.Pending}
		o := kubelet.Observation{Pod: p, Now: e.Now, Runs: make([]kubelet.Run, len(p.Spec.InitContainers)+len(p.Spec.Containers))}
		for syncs := 0; !p.IsTerminal(); syncs++ {
			want(syncs < 100, "the pod does not end")
			if s.event == "evict" && syncs == 4 {
				o.Eviction = &kubelet.Eviction{Message: "low on memory"}
			}
			podBefore := must(json.Marshal(p))
			runsBefore := slices.Clone(o.Runs)
			d := kubelet.Kubelet{}.Sync(o)
			want(reflect.DeepEqual(d, kubelet.Kubelet{}.Sync(o)), "two decisions differ")
			same("the pod", string(must(json.Marshal(p))), string(podBefore))
			want(reflect.DeepEqual(o.Runs, runsBefore), "the runs have changed")
			p.Status = d.Status
			o.Now = o.Now.Add(5 * sec)
			advanceRuns(o, d.Actions)
		}
	})
}

// advanceRuns acts as the container runtime. It ends the running containers except sidecars, and then performs the
// actions. The first run of the container main fails.
func advanceRuns(o kubelet.Observation, actions []kubelet.Action) {
	exit := func(r *kubelet.Run, code int32) {
		r.State = kubelet.Exited
		r.FinishedAt = o.Now
		r.ExitCode = code
	}
	for i := range o.Runs {
		switch r, c := &o.Runs[i], o.Pod.Spec.Container(i); {
		case r.State != kubelet.Running || c.IsSidecar():
		case c.Name == "main" && r.Number == 1:
			exit(r, 1)
		default:
			exit(r, 0)
		}
	}
	for _, a := range actions {
		r := &o.Runs[a.Container]
		r.Apply(a, o.Now)
		switch a.Kind {
		case kubelet.Pull:
			r.Image = kubelet.ImagePresent
		case kubelet.Start:
			r.State = kubelet.Running
			r.StartedAt = o.Now
		case kubelet.Stop:
			exit(r, 143)
		}
	}
}
