package simenv

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// object returns the state of an object that the operator has created. The fields are pairs of a path and a value.
func object(r ref, fields ...string) *objectState {
	o := &objectState{ref: r, creations: 1, fields: map[string]string{}}
	for i := 0; i < len(fields); i += 2 {
		o.fields[fields[i]] = fields[i+1]
	}
	return o
}

// baselineOf returns the baseline of undisturbed runs with the given end states.
func baselineOf(runs ...endState) *baseline {
	b := new(baseline)
	for _, end := range runs {
		j := testJournal()
		for _, o := range end {
			record(j, created(o.ref))
		}
		b.add(j, &end)
	}
	return b
}

func TestABaselineLeavesOutFailedRuns(t *testing.T) {
	var b baseline
	got := endState{object(jobRef("b"))}
	b.add(journalOf(created(jobRef("early"))), nil)
	assert.Empty(t, b.differences(got))

	b.add(journalOf(created(jobRef("a"))), &endState{object(jobRef("a"))})
	b.add(testJournal(), nil)
	assert.Equal(t, 3, b.runs)
	assert.Equal(t, []string{"jobs/a is not created.", "jobs/b is created only in this case."}, b.differences(got))
}

func TestANameIsStableIfEachRunWritesIt(t *testing.T) {
	b := baselineOf(
		endState{object(inNamespace("test-1", jobRef("both"))), object(jobRef("first"))},
		endState{object(inNamespace("test-2", jobRef("both"))), object(jobRef("second"))},
	)
	assert.True(t, b.hasStableName(jobRef("both")))
	assert.False(t, b.hasStableName(jobRef("first")))
	assert.False(t, b.hasStableName(jobRef("second")))
}

func TestDifferencesFromSeveralRuns(t *testing.T) {
	secret := func(name string, fields ...string) *objectState { return object(coreRef("secrets", name), fields...) }
	job := func(name string, fields ...string) *objectState { return object(jobRef(name), fields...) }
	generatedJob := func(name string, fields ...string) *objectState {
		o := job(name, fields...)
		o.hasGeneratedName = true
		return o
	}
	half := strings.Repeat("x", 50)
	for name, test := range map[string]struct {
		undisturbed []endState
		got         endState
		want        []string
	}{
		"a random value": {
			[]endState{{secret("s", "password", "a", "user", "u")}, {secret("s", "password", "b", "user", "u")}},
			endState{secret("s", "password", "c", "user", "v")},
			[]string{"secrets/s: user is v instead of u."},
		},
		"a value that is random in another object": {
			[]endState{{secret("s", "key", "a"), secret("t", "key", "a")}, {secret("s", "key", "b"), secret("t", "key", "a")}},
			endState{secret("s", "key", "c"), secret("t", "key", "c")},
			[]string{"secrets/t: key is c instead of a."},
		},
		"an object that only some runs have": {
			[]endState{{}, {secret("random-a")}},
			endState{secret("random-b"), job("j")},
			[]string{"jobs/j is created only in this case."},
		},
		"random names are paired in order": {
			[]endState{{job("a", "n", "1"), job("b", "n", "2")}, {job("c", "n", "1"), job("d", "n", "2")}},
			endState{job("e", "n", "1"), job("f", "n", "3")},
			[]string{"jobs/f: n is 3 instead of 2."},
		},
		"a name that recurs is not paired twice": {
			[]endState{{generatedJob("a", "n", "1"), generatedJob("b", "n", "2")}},
			endState{generatedJob("b", "n", "2"), generatedJob("c", "n", "1")},
			nil,
		},
		"a generated name is not paired with another resource": {
			[]endState{{generatedJob("a")}},
			endState{secret("b")},
			[]string{"jobs/a is not created.", "secrets/b is created only in this case."},
		},
		"a generated name is not paired with a stable name": {
			[]endState{{generatedJob("a"), job("stable")}},
			endState{job("stable"), object(inNamespace("shop", jobRef("stable")))},
			[]string{"jobs/a is not created.", "jobs/shop/stable is created only in this case."},
		},
		"an object after a missing one is still paired": {
			[]endState{{secret("s"), generatedJob("a")}},
			endState{generatedJob("b")},
			[]string{"secrets/s is not created."},
		},
		"generated names in paths and values": {
			[]endState{{generatedJob("w"), generatedJob("w-long"), secret("s", "jobs[w]", "w-long", "done[w]", "yes")}},
			endState{generatedJob("x"), generatedJob("y"), secret("s", "jobs[x]", "y", "done[x]", "no")},
			[]string{"secrets/s: done[x] is no instead of yes."},
		},
		"a path and a value that only resemble a generated name": {
			[]endState{{generatedJob("w"), secret("s", "owner", "world")}},
			endState{generatedJob("x"), secret("s", "owner", "world")},
			nil,
		},
		"a random namespace": {
			[]endState{{object(inNamespace("test-1", jobRef("j")), "url", "db.test-1")}},
			endState{object(inNamespace("test-2", jobRef("j")), "url", "db.test-2")},
			nil,
		},
		"the status comes first, then objects, then other fields": {
			[]endState{{secret("a", "data", "1"), secret("b"), secret("c", "status.phase", "1")}},
			endState{secret("a", "data", "2"), secret("c", "status.phase", "2")},
			[]string{"secrets/c: status.phase is 2 instead of 1.", "secrets/b is not created.", "secrets/a: data is 2 instead of 1."},
		},
		"surplus changes": {
			[]endState{{}},
			endState{{ref: jobRef("a"), deleted: true}, {ref: jobRef("b")}},
			[]string{"jobs/a is deleted only in this case.", "jobs/b is changed only in this case."},
		},
		"an object that is created instead of updated": {
			[]endState{{{ref: jobRef("a")}}},
			endState{job("a", "n", "1")},
			[]string{"jobs/a is created 1 time instead of 0 times."},
		},
		"an object that is absent in both runs": {
			[]endState{{{ref: jobRef("a"), deleted: true}}},
			endState{{ref: jobRef("a"), deleted: true}},
			nil,
		},
		"the fields of a missing object": {
			[]endState{{secret("s", "key", "a")}},
			endState{},
			[]string{"secrets/s is not created."},
		},
		"long values": {
			[]endState{{secret("s", "key", half+half)}},
			endState{secret("s", "key", half+"-"+half)},
			[]string{"secrets/s: key is " + half + " … " + half + " instead of " + half + half + "."},
		},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, test.want, baselineOf(test.undisturbed...).differences(test.got)) })
	}
}
