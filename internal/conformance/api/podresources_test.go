package api

import (
	"slices"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The amounts are few and close to each other, so that sums and limits often meet exactly.
var (
	amount       = either(of("500m", "1", "2", "3", "4"), quantity)
	computeList  = stringMap(3, of("cpu", "memory"), amount)
	podLevelList = either(computeList, either(resourceList, stringMap(3, of("cpu", "hugepages-2Mi", "nvidia.com/gpu"), of("1", "2Mi", "4Mi"))))
)

// specWithResources returns a pod spec with its own resources, and with containers whose resources often fit.
func (r *random) specWithResources() object {
	container := func(name string, fields ...drawn) any {
		c := r.object(append(fields, drawn{"resources", 70, nested([]drawn{
			{"requests", 70, stringMap(2, of("cpu", "memory"), either(of("100u", "500m", "1"), amount))},
			{"limits", 40, either(stringMap(2, of("cpu", "memory"), of("1", "2", "3")), podLevelList)},
		})}))
		c["name"], c["image"] = name, "app"
		return c
	}
	sidecar := drawn{"restartPolicy", 50, of("Always")}
	return object{
		"restartPolicy":  "Never",
		"resources":      r.object([]drawn{{"requests", 70, podLevelList}, {"limits", 60, podLevelList}}),
		"containers":     []any{container("a"), container("b")}[:1+r.IntN(2)],
		"initContainers": []any{container("c", sidecar), container("d", sidecar)}[:r.IntN(3)],
	}
}

func TestPodLevelResourcesOfATemplate(t *testing.T) {
	compareAll(t, func(r *random) request {
		drawn := object{"metadata": object{"name": "pi", "namespace": "default", "uid": "u-1"}, "spec": object{"template": object{"spec": r.specWithResources()}}}
		raw := marshal(drawn)
		ours := func() answer {
			j := read[job.Job](raw)
			j.SetDefaults()
			j.PrepareForCreate()
			return answer{object: commonJob(j), errs: said(job.Validate(j))}
		}
		real := func() answer {
			a := realCreate(raw)
			// jobsim does not check that a pod's huge pages cover the limits of its containers.
			errs := slices.DeleteFunc(a.errs, func(err string) bool { return strings.Contains(err, "aggregate container limits") })
			return answer{object: a.object, errs: errs, panics: a.panics}
		}
		return request{drawn: drawn, real: real, ours: ours}
	})
}

// Both sides must refuse the same Pods. The errors may differ for huge pages, and for resources that only containers may have.
func TestPodLevelResourcesOfAPod(t *testing.T) {
	compareAll(t, func(r *random) request {
		drawn := object{"metadata": object{"name": "pi", "namespace": "default", "uid": "u-1"}, "spec": r.specWithResources()}
		raw := marshal(drawn)
		real := realPod(raw)
		ours := func() answer {
			p := read[pod.Pod](raw)
			p.SetDefaults()
			p.PrepareForCreate()
			errs := said(pod.Validate(p))
			if len(errs) > 0 && len(real.errs) > 0 {
				errs = real.errs
			}
			return answer{errs: errs}
		}
		return request{drawn: drawn, real: func() answer { return answer{errs: real.errs, panics: real.panics} }, ours: ours}
	})
}
