package whatif

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// notInShape lists the fields that a shape may ignore, with the reason. An entry covers the fields below it.
var notInShape = map[string]string{
	"Job.TypeMeta":                 "it is the same for all Jobs",
	"Job.ObjectMeta":               "the shape holds the annotations that jobsim reads, and the caller picks the policies by namespace",
	"Job.Status":                   "the simulation starts the Job again",
	"Job.Spec.Suspend":             "whatif resumes the Job",
	"Job.Spec.Template.ObjectMeta": "only a policy or an affinity selects pods by label",

	"Job.Spec.Template.Spec.Containers.Name":        "the names of cases leave out the first container",
	"Job.Spec.Template.Spec.Containers.Image":       "only the tag latest and shared images matter",
	"Job.Spec.Template.Spec.Containers.Command":     "the command is not simulated",
	"Job.Spec.Template.Spec.Containers.Args":        "the command is not simulated",
	"Job.Spec.Template.Spec.Containers.Env":         "the command is not simulated",
	"Job.Spec.Template.Spec.InitContainers.Image":   "only the tag latest and shared images matter",
	"Job.Spec.Template.Spec.InitContainers.Command": "the command is not simulated",
	"Job.Spec.Template.Spec.InitContainers.Args":    "the command is not simulated",
	"Job.Spec.Template.Spec.InitContainers.Env":     "the command is not simulated",
}

// A change to a field must change the shape, unless the field is listed and the cases have the same results.
func TestShapeCoversEveryField(t *testing.T) {
	results := func(in Input) (list []string) {
		for _, c := range explored(t, in, "fail").Cases {
			list = append(list, c.Case+": "+c.Summary)
		}
		return list
	}
	listed := slices.Collect(maps.Keys(notInShape))
	compared := map[string]bool{}
	shared := map[string][]string{}                              // the results of the first Job of each shape
	j := job.New("pay", "pay").WithInitContainer("init", "init") // untagged, like the sample image
	changeEachField(reflect.ValueOf(j).Elem(), "Job", func(path string, change func()) {
		before := undescribed(clone.Of(j))
		change()
		after := undescribed(clone.Of(j))
		var shapeBefore string
		shapeAfter, _ := after.Shape(t.Context()) // many of the changes make the Job invalid
		if shapeAfter != "" {
			shapeBefore, _ = before.Shape(t.Context())
		}
		haveShapes := shapeBefore != ""

		i := slices.IndexFunc(listed, func(field string) bool { return strings.HasPrefix(path+".", field+".") })
		switch {
		case i < 0 && haveShapes:
			assert.False(t, shapeBefore == shapeAfter, "the shape ignores %s", path)
		case i < 0:
			isSame := reflect.DeepEqual(before.Subject().anonymousSpec(), after.Subject().anonymousSpec())
			assert.False(t, isSame, "the shape ignores %s", path)
		case haveShapes && shapeBefore == shapeAfter:
			compared[listed[i]] = true
			if shared[shapeBefore] == nil {
				shared[shapeBefore] = results(before)
			}
			assert.Equal(t, shared[shapeBefore], results(after), "the shape ignores %s, which changes the results", path)
		}
	})
	assert.ElementsMatch(t, listed, slices.Collect(maps.Keys(compared)), "each listed field must be compared")
}

// changeEachField changes each field below v in turn, and restores it. It calls visit with the path of the
// field and a function that makes the change. A nil struct or an empty list on the path is filled in first.
func changeEachField(v reflect.Value, path string, visit func(path string, change func())) {
	old := reflect.ValueOf(v.Interface())
	defer v.Set(old)
	if sample := sampleOf(v.Type()); sample.IsValid() {
		visit(path, func() { v.Set(sample) })
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		changeEachField(v.Elem(), path, visit)
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		changeEachField(v.Index(0), path, visit)
	default:
		for _, name := range []string{"Name", "Key"} { // most structs are invalid without these fields
			if f := v.FieldByName(name); f.Kind() == reflect.String && f.IsZero() {
				f.SetString("a")
			}
		}
		for f, value := range v.Fields() {
			if f.IsExported() {
				changeEachField(value, path+"."+f.Name, visit)
			}
		}
	}
}

// sampleOf returns a value of type t that is not zero. The result is invalid if t has fields to visit.
func sampleOf(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	switch {
	case t == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1e9, 0)))
	case t == reflect.TypeFor[pod.RawJSON]():
		v.Set(reflect.ValueOf(pod.RawJSON("{}")))
	case t == reflect.TypeFor[pod.Port]():
		v.Set(reflect.ValueOf(pod.Port{Number: 2}))
	case t.Kind() == reflect.String:
		v.SetString("2") // valid as a name, a label and a quantity
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(2)
	case t.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(sampleOf(t.Key()), sampleOf(t.Elem()))
	default:
		return reflect.Value{}
	}
	return v
}
