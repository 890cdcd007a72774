package setup

import (
	"slices"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/input/strict"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// These are the allowed values for fault injection. components can have failing API calls, watching
// can have a watch lag, and crashing can crash. callVerbs and callKinds select API calls.
var (
	components = textsOf(sim.ComponentJobController, sim.ComponentCronJobController, sim.ComponentScheduler, sim.ComponentKubelet,
		sim.ComponentGarbageCollector, sim.ComponentPodGC, sim.ComponentNodeController, sim.ComponentTaintEviction, sim.ComponentTTLAfterFinished)
	watching = textsOf(sim.ComponentJobController, sim.ComponentCronJobController, sim.ComponentTTLAfterFinished,
		sim.ComponentGarbageCollector, sim.ComponentPodGC)
	crashing  = textsOf(sim.ComponentJobController, sim.ComponentCronJobController)
	callVerbs = textsOf(sim.VerbGet, sim.VerbCreate, sim.VerbUpdateStatus, sim.VerbPatch, sim.VerbBind, sim.VerbDelete)
	callKinds = []string{job.Kind, pod.Kind, cronjob.Kind, sim.KindEvent}
)

func textsOf[T ~string](values ...T) []string {
	return legible.Each(values, func(v T) string { return string(v) })
}

func (d *decoder) faults(o strict.Object) []sim.Fault {
	var faults []sim.Fault
	for _, v := range d.optionalList(o, "faults") {
		f := d.Object(v, "component", "verb", "kind", "from", "until", "first", "last", "chance", "lasting", "failure", "down", "message")
		faults = append(faults, sim.Fault{
			Component: sim.Component(d.Choice(f, "component", components...)),
			Verb:      sim.Verb(d.Choice(f, "verb", callVerbs...)),
			Kind:      d.Choice(f, "kind", callKinds...),
			From:      field.ValueOr(d.Duration(f, "from"), 0),
			Until:     d.positiveDuration(f, "until"),
			First:     d.positiveNumber(f, "first"),
			Last:      d.positiveNumber(f, "last"),
			Chance:    d.chance(f),
			Lasting:   field.ValueOr(d.Duration(f, "lasting"), 0),
			Failure:   sim.Failure(d.Choice(f, "failure", textsOf(sim.AllFailures()...)...)),
			Down:      d.positiveDuration(f, "down"),
			Message:   d.OptionalText(f, "message"),
		})
		if message := f.Get("message"); message.Given() && faults[len(faults)-1].Failure != sim.Forbidden {
			d.Forbidden(message, `may only be set if failure is "forbidden"`)
		}
		d.crash(f, &faults[len(faults)-1])
	}
	return faults
}

// chance reads the "chance" field as a probability greater than 0. It returns 0 if the field is
// absent.
func (d *decoder) chance(o strict.Object) workload.Probability {
	v := o.Get("chance")
	if !v.Given() {
		return 0
	}
	text := strict.ScalarText(v.Node)
	p, err := workload.ParseProbability(text)
	switch {
	case err != nil:
		d.Invalid(v, legible.Cause(err, text).Error())
	case p == 0:
		d.Invalid(v, "must be greater than 0; to disable this entry, remove it")
	}
	return p
}

// crash checks that a crash fault names a component that can crash, and that only a crash fault
// sets "down".
func (d *decoder) crash(o strict.Object, f *sim.Fault) {
	crashes := f.Failure == sim.Crash || f.Failure == sim.LateCrash
	if crashes && !slices.Contains(crashing, string(f.Component)) {
		d.Required(o, "component", "for a crash, the component must be one of "+strict.QuoteAll(crashing))
	}
	if down := o.Get("down"); down.Given() && !crashes {
		d.Forbidden(down, `may only be set if failure is "crash" or "lateCrash"`)
	}
}
