package simenv

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/explore"
)

// testJournal returns a journal for which all names are stable, unless they are empty or start with "random".
func testJournal() *journal {
	return newJournal(func(r ref) bool { return r.name != "" && !strings.HasPrefix(r.name, "random") })
}

// An attempt is a write with its answer.
type attempt struct {
	write
	answer
}

func tried(verb string, object ref, code int) attempt {
	return attempt{write{action: action{verb: verb, object: object}}, answer{code: code}}
}

func created(object ref) attempt {
	a := tried("create", object, http.StatusCreated)
	a.created = object.name
	return a
}

func generated(prefix, name string) attempt {
	a := created(jobRef(prefix))
	a.generatesName = true
	a.created = name
	return a
}

func (a attempt) on(subresource string) attempt {
	a.subresource = subresource
	return a
}

func (a attempt) with(content string) attempt {
	a.content = content
	return a
}

// record adds attempts to j, and returns the names of the distinct writes among them.
func record(j *journal, attempts ...attempt) []string {
	var names []string
	for _, a := range attempts {
		if moment, isDistinct := j.beginWrite(&a.write); isDistinct {
			names = append(names, moment.Name)
		}
		j.endWrite(a.write, a.answer, nil)
	}
	return names
}

func journalOf(attempts ...attempt) *journal {
	j := testJournal()
	record(j, attempts...)
	return j
}

func TestTheNamesOfWrites(t *testing.T) {
	pay := jobRef("pay")
	update := tried("update", pay, http.StatusOK)
	remove := tried("delete", pay, http.StatusOK)
	worker := coreRef("pods", "worker")
	for name, test := range map[string]struct {
		attempts []attempt
		want     []string
	}{
		"a repeated write": {[]attempt{update, update}, []string{"update/jobs/pay"}},
		"other contents":   {[]attempt{update, update.with("a"), update.with("b")}, []string{"update/jobs/pay", "update/jobs/pay/2", "update/jobs/pay/3"}},
		"a subresource":    {[]attempt{update.on("status")}, []string{"update/jobs/pay/status"}},
		"a collection":     {[]attempt{tried("delete", jobRef(""), http.StatusOK)}, []string{"delete/jobs"}},
		"odd characters":   {[]attempt{created(coreRef("roles", "system:Reader.v1"))}, []string{"create/roles/system-reader.v1"}},
		"generateName":     {[]attempt{generated("w-", "w-a"), generated("w-", "w-b")}, []string{"create/jobs/w", "create/jobs/w/2"}},
		"only a creation is new after a deletion": {
			[]attempt{created(pay), created(pay), update, remove, remove, created(pay), update},
			[]string{"create/jobs/pay", "update/jobs/pay", "delete/jobs/pay", "create/jobs/pay/2"},
		},
		"a creation after a refused deletion": {
			[]attempt{created(pay), tried("delete", pay, http.StatusForbidden), created(pay)},
			[]string{"create/jobs/pay", "delete/jobs/pay"},
		},
		"a creation after an eviction": {
			[]attempt{created(worker), created(worker).on("eviction"), created(worker)},
			[]string{"create/pods/worker", "create/pods/worker/eviction", "create/pods/worker/2"},
		},
		"random names are numbered for each resource": {
			[]attempt{created(jobRef("random-x")), created(coreRef("pods", "random-y")), created(jobRef("random-z")), tried("delete", jobRef("random-x"), http.StatusOK)},
			[]string{"create/jobs/generated-1", "create/pods/generated-1", "create/jobs/generated-2", "delete/jobs/generated-1"},
		},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, test.want, record(testJournal(), test.attempts...)) })
	}
}

func TestTheMomentOfAWriteShowsTheRealName(t *testing.T) {
	w := created(inNamespace("shop", jobRef("random-x"))).write
	moment, _ := testJournal().beginWrite(&w)
	assert.Equal(t, explore.Moment{Name: "create/jobs/generated-1", Text: `the write "create jobs/shop/random-x"`}, moment)
}

func TestWhatWritesDoToObjects(t *testing.T) {
	pay := jobRef("pay")
	elsewhere := inNamespace("shop", pay)
	worker := coreRef("pods", "worker")
	for name, test := range map[string]struct {
		attempts []attempt
		want     []*objectState
	}{
		"an update":           {[]attempt{tried("update", pay, http.StatusOK)}, []*objectState{{ref: pay}}},
		"a refused write":     {[]attempt{tried("create", pay, http.StatusBadRequest)}, nil},
		"a write not applied": {[]attempt{tried("create", pay, 0)}, nil},
		"a generated name":    {[]attempt{generated("w-", "w-a")}, []*objectState{{ref: jobRef("w-a"), hasGeneratedName: true, creations: 1}}},
		"an eviction":         {[]attempt{created(worker).on("eviction")}, []*objectState{{ref: worker, deleted: true}}},
		"a second creation": {
			[]attempt{created(pay), tried("delete", pay, http.StatusOK), created(pay)},
			[]*objectState{{ref: pay, creations: 2, deleted: true}},
		},
		"the deletion of a collection": {
			[]attempt{created(pay), created(elsewhere), created(worker), tried("delete", jobRef(""), http.StatusOK)},
			[]*objectState{{ref: pay, creations: 1, deleted: true}, {ref: elsewhere, creations: 1}, {ref: worker, creations: 1}},
		},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, test.want, journalOf(test.attempts...).objects) })
	}
}

func TestAClosedJournalRecordsNothing(t *testing.T) {
	j := testJournal()
	j.close()
	assert.Empty(t, record(j, created(jobRef("pay"))))
	j.logError("late")
	assert.Empty(t, j.String())
	assert.Empty(t, j.errors)
}

func TestWhichErrorsAreKept(t *testing.T) {
	j := testJournal()
	for _, message := range []string{"timeout after 5s", "timeout after 1m3s", errCrashed.Error(), "no bucket"} {
		j.logError(message)
	}
	assert.Equal(t, []string{"timeout after 5s", "no bucket"}, j.errors)
	for i := range 20 {
		j.logError(fmt.Sprint("error ", i))
	}
	assert.Len(t, j.errors, 10)
}

func TestRefusalsOfTheUndisturbedRunMayBeRoutine(t *testing.T) {
	exists := tried("create", jobRef("a"), http.StatusConflict)
	gone := tried("delete", jobRef("a"), http.StatusNotFound)
	conflict := tried("update", jobRef("a"), http.StatusConflict)
	noNamespace := tried("create", jobRef("a"), http.StatusNotFound)
	precondition := tried("delete", jobRef("a"), http.StatusConflict)
	for name, test := range map[string]struct {
		undisturbed, repeated attempt
		warns                 bool
	}{
		"creating an existing object":     {tried("create", jobRef("b"), http.StatusConflict), exists, false},
		"deleting a missing object":       {gone, gone, false},
		"another verb":                    {conflict, exists, true},
		"another resource":                {tried("create", coreRef("pods", "a"), http.StatusConflict), exists, true},
		"another answer":                  {created(jobRef("a")), exists, true},
		"a conflicting update":            {conflict, conflict, true},
		"creating in a missing namespace": {noNamespace, noNamespace, true},
		"a conflicting deletion":          {precondition, precondition, true},
	} {
		t.Run(name, func(t *testing.T) {
			j := testJournal()
			for range 5 {
				record(j, test.repeated)
			}
			assert.Equal(t, test.warns, len(j.refusals(journalOf(test.undisturbed))) == 1)
		})
	}
}

func TestCreatingAnObjectAgainMakesUpForAnInvalidChange(t *testing.T) {
	proxy := coreRef("services", "proxy")
	invalid, deleted := tried("update", proxy, http.StatusUnprocessableEntity), tried("delete", proxy, http.StatusOK)
	for name, test := range map[string]struct {
		attempts []attempt
		warns    bool
	}{
		"an update":         {attempts: []attempt{invalid, deleted, created(proxy)}},
		"a patch":           {attempts: []attempt{tried("patch", proxy, http.StatusUnprocessableEntity), deleted, created(proxy)}},
		"only a deletion":   {attempts: []attempt{invalid, deleted}, warns: true},
		"an earlier create": {attempts: []attempt{created(proxy), invalid}, warns: true},
		"refused again":     {attempts: []attempt{invalid, deleted, created(proxy), invalid}, warns: true},
		"another object":    {attempts: []attempt{invalid, created(coreRef("services", "db"))}, warns: true},
		"another refusal":   {attempts: []attempt{tried("update", proxy, http.StatusForbidden), deleted, created(proxy)}, warns: true},
	} {
		assert.Equal(t, test.warns, len(journalOf(test.attempts...).refusals(testJournal())) > 0, name)
	}
}

func TestTheListOfWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := testJournal()
		update := func(name string, code, times int, f *fault) {
			a := tried("update", jobRef(name), code)
			for range times {
				j.endWrite(a.write, a.answer, f)
				time.Sleep(time.Second)
			}
		}
		update("old", http.StatusOK, 1, nil)
		update("four-times", http.StatusOK, 4, nil)
		update("five-times", http.StatusOK, 5, nil)
		update("hit", http.StatusOK, 1, writeTimeout)
		update("hit", http.StatusOK, 1, nil)
		update("a", http.StatusConflict, 5, nil) // is left out, because a later attempt succeeds
		for _, name := range strings.Split("abcdefgh", "") {
			update(name, http.StatusOK, 1, nil)
		}
		assert.Equal(t, `The operator's last writes:
      ...
       5s  update jobs/five-times: 200 OK, 5 times until 9s
      10s  update jobs/hit: 200 OK, but the operator gets 504 (injected)
      ...
      17s  update jobs/a: 200 OK
      18s  update jobs/b: 200 OK
      19s  update jobs/c: 200 OK
      20s  update jobs/d: 200 OK
      21s  update jobs/e: 200 OK
      22s  update jobs/f: 200 OK
      23s  update jobs/g: 200 OK
      24s  update jobs/h: 200 OK`, j.String())
	})
}

func TestTheLineOfAWrite(t *testing.T) {
	named := created(jobRef("a")).write
	unnamed := generated("a", "").write
	half := strings.Repeat("x", 100)
	for name, test := range map[string]struct {
		entry entry
		want  string
	}{
		"a given name":     {entry{write: named, answer: answer{code: 201, created: "a"}, times: 1}, "201 Created"},
		"a generated name": {entry{write: unnamed, answer: answer{code: 201, created: "ax"}}, "201 Created, named ax"},
		"a failed write":   {entry{write: unnamed, fault: writeFails}, "not applied, and the operator gets 500 (injected)"},
		"a repetition":     {entry{write: named, answer: answer{code: 403, message: "no"}, times: 2, last: time.Minute}, "403 Forbidden, 2 times until 1m: no"},
		"a stale update":   {entry{write: named, answer: answer{code: 409, message: "a: the object has been modified; retry"}}, "409 Conflict"},
		"a long message":   {entry{write: named, answer: answer{code: 403, message: half + "-" + half}}, "403 Forbidden: " + half + " … " + half},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, "create jobs/a: "+test.want, test.entry.String()) })
	}
}

func TestErrorsThatDifferInADurationAreKeptOnce(t *testing.T) {
	j := testJournal()
	for _, d := range []string{"1s", "2h", "3m", "4.5ms", "6µs", "7ns"} {
		j.logError("timeout after " + d)
	}
	assert.Equal(t, []string{"timeout after 1s"}, j.errors)
}
