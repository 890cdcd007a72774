package firstrun

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/annotation"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// annotatedWork is the workload of the rule in [workload.FromManifest]. Package workload recognizes that
// rule by the method Describes.
type annotatedWork interface {
	workload.Workload
	fmt.Stringer
	Describes(workload.Attempt) bool
}

func newAnnotatedWork() annotatedWork { return workload.FromManifest().Rules[0].Run.(annotatedWork) }

// Annotated returns what the regular container c does in a pod with the given spec and annotated run time.
func Annotated(spec *pod.Spec, c *pod.Container, runTime time.Duration) workload.Outcome {
	a := workload.Attempt{Container: c.Name, Spec: c}
	hidden.Set(&a, annotation.Pod{Spec: spec, RunTime: runTime})
	return newAnnotatedWork().Run(a)
}

// RunTimeRule returns the rule of [workload.FromManifest] for the containers with an annotated run time.
// An Attempt that a user has built has no pod, so this rule looks for its Job among the given objects.
func RunTimeRule(objects ...jobsim.Object) workload.ScriptRule {
	w := &workOfJobs{annotatedWork: newAnnotatedWork(), jobs: map[jobName]annotation.Pod{}}
	for _, o := range objects {
		if j, isJob := o.(*job.Job); isJob && j != nil {
			_, _, a := Attempt(j)
			w.jobs[jobName{namespace: a.Namespace, name: a.Job}] = hidden.Of(&a)
		}
	}
	return workload.ScriptRule{Run: w}
}

type jobName struct{ namespace, name string }

// workOfJobs is the workload of [RunTimeRule].
type workOfJobs struct {
	annotatedWork
	jobs map[jobName]annotation.Pod
}

func (w *workOfJobs) Describes(a workload.Attempt) bool {
	w.addPod(&a)
	return w.annotatedWork.Describes(a)
}

func (w *workOfJobs) Run(a workload.Attempt) workload.Outcome {
	w.addPod(&a)
	return w.annotatedWork.Run(a)
}

// addPod gives the attempt the pod of its Job, unless it has a pod.
func (w *workOfJobs) addPod(a *workload.Attempt) {
	if hidden.Of(a).Spec == nil {
		hidden.Set(a, w.jobs[jobName{namespace: a.Namespace, name: a.Job}])
	}
}
