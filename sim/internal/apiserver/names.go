package apiserver

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/uuid"
	"github.com/jobsim/jobsim/internal/util/random"
	"github.com/jobsim/jobsim/sim/internal/store"
	"github.com/jobsim/jobsim/sim/workload"
)

// A generated name ends in five random characters from an alphabet without vowels and look-alikes
// (upstream: names.SimpleNameGenerator).
const (
	nameAlphabet  = "bcdfghjklmnpqrstvwxz2456789"
	suffixLength  = 5
	maxNamePrefix = 63 - suffixLength
)

// suffixNumbers is how many numbers fit in a suffix.
const suffixNumbers = 100_000

// randomName appends a random suffix to prefix. id seeds the random numbers.
func randomName(prefix string, id random.Identity) string {
	r := workload.Rand(id.Source())
	var buffer [maxNamePrefix + suffixLength]byte
	name := append(buffer[:0], prefix[:min(len(prefix), maxNamePrefix)]...)
	for range suffixLength {
		name = append(name, nameAlphabet[r.IntN(len(nameAlphabet))])
	}
	return string(name)
}

// podName returns an unused name for a Job's pod. The name does not depend on the time, only on the
// completion index (negative if none) and on replica, which numbers the pods of that index.
func (s *Server) podName(owner *store.Job, prefix string, index, replica int) string {
	m := &owner.Get().ObjectMeta
	if s.opts.NumberedPods {
		return s.numberedName(m.Namespace, prefix, replica)
	}
	id := random.New(s.opts.Seed).Name("pod name").Name(m.Namespace).Name(m.Name)
	id = s.opts.Numbering.Distinguish(id, owner).Number(int64(replica))
	if index >= 0 {
		id = id.Name("index").Number(int64(index))
	}
	for try := int64(1); ; try++ {
		name := randomName(prefix, id)
		if s.opts.Store.Pods.Find(m.Namespace, name) == nil {
			return name
		}
		id = id.Number(try)
	}
}

// numberedName appends the number replica to prefix, or the next number that gives an unused name.
// A rejected pod has a negative number, and its suffix begins with x.
func (s *Server) numberedName(namespace, prefix string, replica int) string {
	prefix = prefix[:min(len(prefix), maxNamePrefix)]
	if replica < 0 {
		return fmt.Sprintf("%sx%0*d", prefix, suffixLength-1, -replica)
	}
	for ; ; replica++ {
		number := replica
		if s.opts.CountPodsDown && replica < suffixNumbers {
			number = suffixNumbers - replica
		}
		name := fmt.Sprintf("%s%0*d", prefix, suffixLength, number)
		if s.opts.Store.Pods.Find(namespace, name) == nil {
			return name
		}
	}
}

// rejectedNames holds the count and the latest names of a Job's pods that admission rejected.
type rejectedNames struct {
	count  int
	latest []string
}

// rejectedPodName returns the name for the error message about a rejected pod. As in Kubernetes,
// each rejection has a different name. These names do not affect later pod names.
func (s *Server) rejectedPodName(owner *store.Job, prefix string) string {
	const remembered = 16
	rejected := s.rejections.Of(owner)
	for {
		rejected.count++
		name := s.podName(owner, prefix, -1, -rejected.count)
		if slices.Contains(rejected.latest, name) {
			continue
		}
		if len(rejected.latest) == remembered {
			rejected.latest = rejected.latest[1:]
		}
		rejected.latest = append(rejected.latest, name)
		return name
	}
}

// A nameAttempt holds the number and the random seed of one attempt to generate an unused name.
type nameAttempt struct {
	number int64
	id     random.Identity
}

// generateName returns a name for an object with generateName that is used neither in the table
// nor in the batch. The batch may be nil.
func (s *Server) generateName(t store.AnyTable, m *jobsim.ObjectMeta, b *batch) string {
	prefix := objectID{kind: t.Kind(), namespace: m.Namespace, name: m.GenerateName}
	seed := random.New(s.opts.Seed).Name(strings.ToLower(t.Kind().Name)).Name(m.Namespace).Name(m.GenerateName)
	try := nameAttempt{number: 1, id: seed.Number(s.opts.Store.Revision())}
	if b != nil && b.generated[prefix].number > 0 { // continue from the batch's previous name
		try = b.generated[prefix]
	}
	for ; ; try.number++ {
		name := randomName(m.GenerateName, try.id)
		isTaken := b.has(objectID{kind: t.Kind(), namespace: m.Namespace, name: name}) || t.FindAny(m.Namespace, name) != nil
		if isTaken {
			try.id = try.id.Number(try.number)
			continue
		}
		if b != nil {
			field.Put(&b.generated, prefix, try)
		}
		return name
	}
}

// newUID returns a version 4 UUID for an object. It depends on the store's revision, so it differs
// from the UID of an earlier object of the same name.
func (s *Server) newUID(kind, namespace, name string) jobsim.UID {
	r := random.New(s.opts.Seed).Name("uid").Name(kind).Name(namespace).Name(name).Number(s.opts.Store.Revision()).Source()
	var raw [16]byte
	binary.LittleEndian.PutUint64(raw[:8], r.Uint64())
	binary.LittleEndian.PutUint64(raw[8:], r.Uint64())
	raw[6] = raw[6]&0x0f | 0x40
	raw[8] = raw[8]&0x3f | 0x80
	return jobsim.UID(uuid.Text(raw))
}
