package fast

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// A series identifies the container runs that share attempt numbers.
type series struct{ index, container int32 }

// countRun records the run that a pod is about to start, and returns its attempt number.
func (j *Job) countRun(p *podState) int {
	key := series{index: p.index, container: p.container}
	count := j.attempts[key]
	if p.run == 1 {
		return count.First(int(p.replica))
	}
	pods := int(p.replica) // an index has one pod at a time, so this pod is its latest
	if !j.spec.Indexed {
		pods = j.created
		j.giveUpIf(j.podOrder.isUnknown && j.podOrder.restartAt == j.now, tiedRestarts)
		j.podOrder.restartAt = j.now
	}
	number := count.Restart(pods, 1)
	field.Put(&j.attempts, key, count)
	return number
}

// podOrder tracks whether pods with simultaneous events are in the same order as in the full simulator.
// If two of them restart at once, their order decides which gets which attempt.
type podOrder struct {
	isUnknown bool
	restartAt time.Duration // the time of the latest restart
	// stepsEndAt is when an init container with several steps last exited, and container is its position.
	stepsEndAt time.Duration
	container  int32
}

// checkOrder notes if the pod's event follows the exit of an init container with several steps at the same
// instant. The full simulator schedules such an exit only in the last step, so the event may precede it.
func (j *Job) checkOrder(p *podState) {
	o := &j.podOrder
	tookSameSteps := p.hasSteps && p.container == o.container
	if o.stepsEndAt == j.now && p.since < j.now && !tookSameSteps {
		o.isUnknown = true
	}
	if p.hasSteps && j.inInit(p) {
		o.stepsEndAt, o.container = j.now, p.container
	}
}
