// Package api compares jobsim's defaulting, preparation and validation of Jobs, CronJobs and Pods with
// Kubernetes'. Random specs, valid or not, must yield the same objects or the same errors on create and
// update. Every status that jobsim's Job controller stores must also pass Kubernetes' validation.
//
// To run more: go test ./api -specs 100000 -seed 7. A failure prints a command that reproduces it.
package api

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

func init() { klog.SetLogger(logr.Discard()) }

// maxFailures is how many differences one test shows before it stops.
const maxFailures = 3

// answer is the response of jobsim or Kubernetes to a request.
type answer struct {
	object string   // the resulting object as JSON, with only the fields that jobsim knows
	errs   []string // the validation errors, each with its type, field, value and detail
	// warnings are the API server's warnings about an accepted object.
	warnings []string
	// panics is the panic message if the real API server's code panicked.
	panics string
}

// count tallies the results of a test's requests.
type count struct{ accepted, refused, panicked int }

// request is a random request, with functions that send it to Kubernetes and to jobsim.
type request struct {
	drawn      any // the generated input, shown on failure
	real, ours func() answer
	// crashes is set if the real API server is known to panic on this request.
	crashes bool
}

// compareAll generates a request for each seed and compares the answers of jobsim and Kubernetes.
func compareAll(t *testing.T, draw func(*random) request) {
	var n count
	failures := 0
	for _, seed := range round.Seeds("spec", *round.Specs) {
		if failures == maxFailures {
			break
		}
		r := draw(newRandom(seed))
		want, have := r.real(), r.ours()
		n.add(want)
		if want.panics != "" {
			require.True(t, r.crashes, "seed %s: %s\n%s", round.Name(seed), want.panics, text(r.drawn))
			continue
		}
		if want.object != have.object || !slices.Equal(byField(want.errs), byField(have.errs)) || !slices.Equal(byField(want.warnings), byField(have.warnings)) {
			failures++
			t.Errorf("%s\n%s\nto repeat: go test ./api -run '^%s$' -scenario %s",
				text(r.drawn), difference(want, have), t.Name(), round.Name(seed))
		}
	}
	t.Logf("%d accepted, %d refused, %d skipped", n.accepted, n.refused, n.panicked)
}

func (n *count) add(a answer) {
	switch {
	case a.panics != "":
		n.panicked++
	case len(a.errs) > 0:
		n.refused++
	default:
		n.accepted++
	}
}

// crashes reports whether the real API server panics on the Job. Its validateSuccessPolicy dereferences
// completions, which is nil in an Indexed Job that sets only parallelism. jobsim reports that
// completions is required.
func crashes(raw []byte) bool {
	s := read[job.Job](raw).Spec
	return s.SuccessPolicy != nil && s.Completions == nil && s.CompletionMode != nil && *s.CompletionMode == job.Indexed
}

// byField sorts consecutive errors about the same field. Kubernetes reports errors about a map's keys
// in Go map order, and jobsim in key order.
func byField(errs []string) []string {
	ordered := slices.Clone(errs)
	for start := 0; start < len(ordered); {
		end := start + 1
		for end < len(ordered) && fieldOf(ordered[end]) == fieldOf(ordered[start]) {
			end++
		}
		slices.Sort(ordered[start:end])
		start = end
	}
	return ordered
}

// fieldOf returns the field path that byField uses to group an error. All errors about one annotations map form one
// group. So do all errors about a container's resources, because errors about limits and requests are interleaved.
func fieldOf(err string) string {
	_, rest, _ := strings.Cut(err, "|")
	for _, of := range []string{"annotations[", ".resources.", ".resources:"} {
		if at, _, ok := strings.Cut(rest, of); ok {
			return at
		}
	}
	field, _, _ := strings.Cut(rest, ":")
	return field
}

func difference(want, have answer) string {
	var b strings.Builder
	if want.object != have.object {
		fmt.Fprintf(&b, "Kubernetes makes of it %s\njobsim makes of it     %s\n", want.object, have.object)
	}
	fmt.Fprintf(&b, "Kubernetes says\n  %s\njobsim says\n  %s", strings.Join(slices.Concat(want.errs, want.warnings), "\n  "), strings.Join(slices.Concat(have.errs, have.warnings), "\n  "))
	return b.String()
}

func text(v any) string { return string(marshal(v)) }

func marshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // generated objects always marshal
	}
	return b
}

// read decodes JSON into a T. It panics on an error, because generated objects always have the right types.
func read[T any](raw []byte) *T {
	var object T
	if err := json.Unmarshal(raw, &object); err != nil {
		panic(fmt.Errorf("%w: %s", err, raw))
	}
	return &object
}

// common encodes an object as JSON with only the fields that both Ours and Theirs have, so that
// jobsim's and Kubernetes' objects can be compared.
func common[Ours, Theirs any](object any) string {
	return unsetDefaults.Replace(text(read[Theirs](marshal(read[Ours](marshal(object))))))
}

// unsetDefaults removes from an object's JSON the fields that Kubernetes defaults and jobsim leaves unset, each with
// the comma before it.
var unsetDefaults = strings.NewReplacer(
	`,"dnsPolicy":"ClusterFirst"`, "", `,"schedulerName":"default-scheduler"`, "", `,"securityContext":{}`, "", `,"enableServiceLinks":true`, "",
	`,"terminationMessagePath":"/dev/termination-log"`, "", `,"terminationMessagePolicy":"File"`, "",
)

func commonJob(object any) string { return common[job.Job, batchv1.Job](object) }

// commonPod encodes a pod as JSON with only the fields that both jobsim and Kubernetes have. It omits the status,
// which these tests do not compare.
func commonPod(object any) string {
	p := read[pod.Pod](marshal(object))
	p.Status = pod.Status{}
	for i := range len(p.Spec.InitContainers) + len(p.Spec.Containers) {
		// The API server copies an AppArmor annotation into the security context, and jobsim does not.
		c := p.Spec.Container(i)
		if _, ok := p.Annotations[corev1.DeprecatedAppArmorBetaContainerAnnotationKeyPrefix+c.Name]; ok && c.Extra != nil {
			c.Extra.SecurityContext = nil
		}
	}
	return common[pod.Pod, corev1.Pod](p)
}

// oursSays builds jobsim's response to a request from the resulting object and its validation errors. Like the API
// server, it includes warnings only if there are no errors.
func oursSays(object string, errs []*jobsim.FieldError, warnings func() []string) answer {
	a := answer{object: object, errs: said(errs)}
	if len(errs) == 0 {
		a.warnings = warnings()
	}
	return a
}

// said formats jobsim's validation errors for comparison.
func said(errs []*jobsim.FieldError) []string {
	var list []string
	for _, e := range errs {
		list = append(list, string(e.Type)+"|"+e.Error())
	}
	return list
}

func TestCreateJob(t *testing.T) {
	compareAll(t, func(r *random) request {
		drawn := r.job()
		identify(drawn)
		raw := marshal(drawn)
		ours := func() answer {
			j := read[job.Job](raw)
			j.SetDefaults()
			j.PrepareForCreate()
			return oursSays(commonJob(j), job.Validate(j), func() []string { return job.Warnings(j) })
		}
		return request{drawn: drawn, real: func() answer { return realCreate(raw) }, ours: ours, crashes: crashes(raw)}
	})
}

// identify sets the fields that the API server fills in before validation: a UID, and a name if the
// object has only a generateName.
func identify(drawn object) {
	meta := drawn["metadata"].(object)
	meta["uid"] = "u-1"
	start, _ := meta["generateName"].(string)
	if name, _ := meta["name"].(string); name == "" && start != "" {
		meta["name"] = start + "x7k2p"
	}
}

func TestUpdateJob(t *testing.T) {
	compareAll(t, func(r *random) request {
		stored, updated := r.update()
		old, raw := marshal(stored), marshal(updated)
		ours := func() answer {
			j, o := read[job.Job](raw), read[job.Job](old)
			j.SetDefaults()
			o.SetDefaults()
			j.PrepareForUpdate(o)
			return oursSays(commonJob(j), job.ValidateUpdate(j, o), func() []string { return job.UpdateWarnings(j, o) })
		}
		drawn := object{"old": stored, "new": updated}
		return request{drawn: drawn, real: func() answer { return realUpdate(raw, old) }, ours: ours, crashes: crashes(raw)}
	})
}

func TestCreatePod(t *testing.T) {
	compareAll(t, func(r *random) request {
		drawn := object{"metadata": r.object(metaFields), "spec": r.object(podFields)}
		identify(drawn)
		raw := marshal(drawn)
		ours := func() answer {
			p := read[pod.Pod](raw)
			p.SetDefaults()
			p.PrepareForCreate()
			return oursSays(commonPod(p), pod.Validate(p), func() []string { return pod.Warnings(p) })
		}
		return request{drawn: drawn, real: func() answer { return realPod(raw) }, ours: ours}
	})
}

// TestImages compares the default of imagePullPolicy, which depends on how the image name is parsed.
func TestImages(t *testing.T) {
	compareAll(t, func(r *random) request {
		drawn := object{"metadata": object{"name": "pi", "namespace": "default", "uid": "u-1"}, "spec": object{"containers": []any{object{"name": "main", "image": r.imageName()}}}}
		raw := marshal(drawn)
		ours := func() answer {
			p := read[pod.Pod](raw)
			p.SetDefaults()
			p.PrepareForCreate()
			return answer{object: commonPod(p)}
		}
		return request{drawn: drawn, real: func() answer { return answer{object: realPod(raw).object} }, ours: ours}
	})
}
