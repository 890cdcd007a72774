package sim

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

func (t *table[T, D]) admit(c *Cluster, b *batch, given jobsim.Object) (admitted, error) {
	r := t.newRow(any(given).(*T))
	clone.Detach(r.object)
	n := &creation[T, D]{r, t.request(c, actorUser, b, r, false)}
	m := r.meta()
	n.request.ahead = b.ahead[place{t.kind, m.Namespace, ""}]
	if err := c.allow(n.request); err != nil {
		return nil, err
	}
	if b.isTaken(t.kind, m.Namespace, m.Name) {
		return nil, alreadyExists(t.kind, m.Name, false)
	}
	if b.imports {
		if err := c.imports.admit(c, given); err != nil {
			return nil, err
		}
	}
	b.take(t.kind, m.Namespace, m.Name)
	n.request.ahead = 0
	return n, nil
}

// create creates an object that is not used otherwise, for an actor other than
// the user.
func (t *table[T, D]) create(c *Cluster, who Component, given jobsim.Object, valid bool) (stored, error) {
	r := t.newRow(any(given).(*T))
	n := creation[T, D]{r, t.request(c, who, nil, r, valid)}
	return r, n.store(c)
}

// request is that to create an object, which is in the row that it is to become.
func (t *table[T, D]) request(c *Cluster, who Component, b *batch, r *row[T, D], valid bool) request {
	q := request{actor: who, verb: VerbCreate, kind: t.kind, about: r}
	t.prepare(c, b, r.object)
	if !valid {
		q.invalid = t.check(r.object)
	}
	return q
}

// creation is a request to create an object, and the row that it is to become.
type creation[T, D any] struct {
	row     *row[T, D]
	request request
}

func (n *creation[T, D]) look() jobsim.Object {
	n.row.table.strategy.SetDefaults(n.row.object) // again, as in add
	return n.row.asObject()
}

func (n *creation[T, D]) toKeep() jobsim.Object { return n.row.toKeep() }

func (n *creation[T, D]) store(c *Cluster) error {
	return doEffect(c, n.request, addition[T, D]{n.row, n.request.actor})
}

func (n *creation[T, D]) takeStatus(from jobsim.Object) {
	setStatus := n.row.table.strategy.SetStatus
	var only, none T
	setStatus(&only, clone.Of(any(from).(*T)))
	if field.Equal(&only, &none) {
		return
	}
	o := *n.row.get()
	setStatus(&o, &only)
	write(n.row, replaced[T]{&o})
}

// addition is the effect of a creation.
type addition[T, D any] struct {
	row *row[T, D]
	by  Component
}

func (a addition[T, D]) take() error {
	r, t := a.row, a.row.table
	// The API server sets defaults again whenever it reads what it has stored:
	// a Job without labels gets those of its template, the generated ones too.
	t.before = *r.object
	t.strategy.SetDefaults(r.object)
	r.unsaved = !field.Equal(&t.before, r.object)
	t.cluster.warnings(a.by, func() []string { return t.strategy.Warn(r.object) })
	t.add(r)
	return nil
}

// prepare makes of an object that is to be created what the API server stores
// (upstream: rest.BeforeCreate).
func (t *table[T, D]) prepare(c *Cluster, b *batch, o *T) {
	object := any(o).(jobsim.Object)
	*object.GetTypeMeta() = t.kind.typeMeta()
	m := object.GetObjectMeta()
	if m.Namespace == "" {
		m.Namespace = DefaultNamespace
	}
	if m.Name == "" && m.GenerateName != "" {
		m.Name = c.generateName(t, m, b)
	}
	imported := b != nil && b.imports
	if !imported || m.UID == "" {
		m.UID = c.newUID(t.kind.lower(), m.Namespace, m.Name)
	}
	m.ResourceVersion = ""
	if imported && !m.CreationTimestamp.IsZero() {
		m.CreationTimestamp = apitime.Whole(m.CreationTimestamp)
	} else {
		m.CreationTimestamp = c.nowWhole()
	}
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds = nil, nil
	t.strategy.SetDefaults(o)
	t.strategy.PrepareForCreate(o)
}

// check refuses an object that the API server would not take, or that is not simulated.
func (t *table[T, D]) check(o *T) error {
	if errs := t.strategy.Validate(o); len(errs) > 0 {
		return &jobsim.InvalidError{Kind: t.kind.name, Name: any(o).(jobsim.Object).GetObjectMeta().Name, Errs: errs}
	}
	return t.strategy.Refuse(o)
}
