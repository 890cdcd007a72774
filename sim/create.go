package sim

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/few"
	"github.com/jobsim/jobsim/internal/random"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/nils"
)

// DefaultNamespace is the namespace of objects that do not specify one.
const DefaultNamespace = "default"

// Create adds objects, such as a *job.Job or a *pod.Pod, to the cluster. It applies defaults and
// validates the objects as the API server does. If any object is rejected, none is created. The
// error is a *jobsim.InvalidError, an *[APIError], or several of these joined.
//
// Create does not modify or retain its arguments. To get the stored objects, use
// [Cluster.CreateAll] or the generic function [Create].
func (c *Cluster) Create(objects ...jobsim.Object) error {
	_, err := c.create(new(batch), objects)
	return err
}

// CreateAll is like [Cluster.Create], but also returns the stored objects, in the same order. They
// include defaults and any names generated from generateName.
func (c *Cluster) CreateAll(objects ...jobsim.Object) ([]jobsim.Object, error) {
	list, err := c.create(new(batch), objects)
	if err != nil {
		return nil, err
	}
	created := make([]jobsim.Object, len(list))
	for i, a := range list {
		created[i] = a.toKeep()
	}
	return created, nil
}

// Create is like [Cluster.Create] for a single object. It returns the stored object, including its
// name, UID and defaults.
func Create[O jobsim.Object](c *Cluster, object O) (O, error) {
	created, err := c.create(new(batch), []jobsim.Object{object})
	if err != nil {
		var none O
		return none, err
	}
	return created[0].toKeep().(O), nil
}

// Check returns the error that [Cluster.Create] would return for the objects, without creating
// them.
func (c *Cluster) Check(objects ...jobsim.Object) error {
	_, err := c.admitAll(new(batch), objects)
	return err
}

// DryRunCreate returns the objects as [Cluster.CreateAll] would store them, without creating them.
func (c *Cluster) DryRunCreate(objects ...jobsim.Object) ([]jobsim.Object, error) {
	list, err := c.admitAll(new(batch), objects)
	if err != nil {
		return nil, err
	}
	created := make([]jobsim.Object, len(list))
	for i, a := range list {
		created[i] = a.look()
	}
	return created, nil
}

func (c *Cluster) create(b *batch, objects []jobsim.Object) ([]admitted, error) {
	list, err := c.admitAll(b, objects)
	if err != nil {
		return nil, err
	}
	var errs errorList
	for _, a := range list {
		errs.add(a.store(c))
	}
	return list, errs.err()
}

// createNew creates an object that a controller has just made and does not keep:
// it is stored without a copy. One that is known to be valid is not checked.
func (c *Cluster) createNew(who Component, o jobsim.Object, valid bool) (stored, error) {
	t, err := c.tableOf(o)
	if err != nil {
		return nil, err
	}
	return t.create(c, who, o, valid)
}

// createPod creates a pod of a Job. The API server makes its name and its UID.
func (c *Cluster) createPod(owner *jobRow, template *pod.Pod) (*podRow, error) {
	owner = owner.origin()
	o := *template
	index := job.CompletionIndex(&o)
	o.Name = c.podName(owner, o.GenerateName, index, int(owner.derived.numbers.next(index)))
	o.UID = c.newUID("pod", o.Namespace, o.Name)
	o.CreationTimestamp = c.nowWhole()
	o.PrepareForCreate()
	p := c.pods.newRow(&o)
	q := request{actor: ComponentJobController, verb: VerbCreate, kind: c.pods.kind, about: p, owner: owner}
	return p, doEffect(c, q, podCreation{p})
}

// podCreation is the effect of createPod.
type podCreation struct{ pod *podRow }

func (n podCreation) take() error {
	n.pod.table.add(n.pod)
	return nil
}

// batch is what one Create of the user's has admitted so far.
type batch struct {
	// last says that no object comes after the next one: that need not be noted.
	last  bool
	taken map[place]bool
	ahead map[place]int // their number, without a name
	// tried is how many names of each generateName are taken, and what the next one is made
	// of.
	tried map[string]generated
	// imports says that objects keep the UIDs and the times of creation that they have.
	imports bool
	room    [1]admitted // for the list of most
}

// place is that of an object; without a name it stands for all of a kind in a namespace.
type place struct {
	kind            *kind
	namespace, name string
}

type generated struct {
	tries int64
	id    random.Identity
}

// isTaken reports whether the batch has an object of that name; a nil batch has
// none.
func (b *batch) isTaken(k *kind, namespace, name string) bool {
	return b != nil && b.taken[place{k, namespace, name}]
}

// take notes an object that is to be created.
func (b *batch) take(k *kind, namespace, name string) {
	if b.last {
		return
	}
	all := place{k, namespace, ""}
	few.Put(&b.taken, place{k, namespace, name}, true)
	few.Put(&b.ahead, all, b.ahead[all]+1)
}

// admitAll returns what creates the objects, once none of them would be refused.
func (c *Cluster) admitAll(b *batch, objects []jobsim.Object) ([]admitted, error) {
	if c.isZero() {
		return nil, errZeroCluster
	}
	list := b.room[:0]
	var errs errorList
	for i, o := range objects {
		b.last = i == len(objects)-1
		a, err := c.admitObject(b, o)
		errs.add(err)
		list = append(list, a)
	}
	return list, errs.err()
}

func (c *Cluster) admitObject(b *batch, o jobsim.Object) (admitted, error) {
	t, err := c.tableOf(o)
	if err != nil {
		return nil, err
	}
	return t.admit(c, b, o)
}

// tableOf returns the table for an object.
func (c *Cluster) tableOf(o jobsim.Object) (anyTable, error) {
	for _, t := range c.tables {
		if !t.takes(o) {
			continue
		}
		if nils.Is(o) {
			return nil, fmt.Errorf("sim: the %T is nil", o)
		}
		return t, nil
	}
	return nil, fmt.Errorf("sim: %T is not simulated: want %s", o, strings.Join(c.kindNames(), " or "))
}
