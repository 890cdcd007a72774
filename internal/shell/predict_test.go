package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// An outcomeCase is a script, which is also the name of the case, and its possible outcomes under
// the current rules and under the legacy V2 rules.
type outcomeCase struct {
	script      string
	current, v2 outcomeSet
}

// checkOutcomes checks the possible outcomes that predict returns for each script.
func checkOutcomes(t *testing.T, predict func(*predictor, []*syntax.Stmt) outcomeSet, cases []outcomeCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.script, func(t *testing.T) {
			file, err := parseScript(c.script, syntax.LangBash)
			require.NoError(t, err)
			for rules, want := range map[Rules]outcomeSet{Current: c.current, V2: c.v2} {
				sh := shell{
					name:      "bash",
					script:    c.script,
					container: &pod.Container{},
					rules:     rules,
					firstStep: &Trace{},
					functions: map[string]outcomeSet{},
				}
				assert.Equal(t, describe(want), describe(predict(sh.newPredictor(), file.Stmts)), "rules %d", rules)
			}
		})
	}
}

// describe lists the names of the outcomes in a set.
func describe(outcomes outcomeSet) (ways []string) {
	for i, name := range []string{"succeeds", "fails", "hangs", "exitsWithError", "breaksLoop", "unpredictable"} {
		if outcomes&(1<<i) != 0 {
			ways = append(ways, name)
		}
	}
	return ways
}

func outcomesOfList(p *predictor, stmts []*syntax.Stmt) outcomeSet {
	return p.predictList(stmts, asCommand)
}

func TestOutcomesOfSimpleCommands(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"true", succeeds, succeeds},
		{":", succeeds, succeeds},
		{"false", fails, fails},
		{"./a", succeedsOrFails, succeedsOrFails},
		{"X=1", succeedsOrFails, succeedsOrFails},
		{"X=$(exit 3)", succeedsOrFails | exitsWithError, succeedsOrFails | unpredictable},
		{"sleep infinity", hangs, hangs},
		{"yes", hangs, hangs},
		{"tail -f /log", hangs, hangs},
		{"tail -n 5 /log", succeedsOrFails, succeedsOrFails},
		{"tail --pid=7 -f /log", succeedsOrFails, succeedsOrFails},
		{"rm -f /log", succeedsOrFails, succeedsOrFails},
		{"exec tail -f /log", hangs, hangs},
		{"exec false", exitsWithError, unpredictable},
		{"exec ./a", unpredictable, unpredictable},
		{"exec", succeedsOrFails | exitsWithError, unpredictable},
		{"nice yes", succeedsOrFails, succeedsOrFails},
		{"exit 3", exitsWithError, unpredictable},
		{"exit 0", unpredictable, unpredictable},
		{"/bin/exit 0", succeedsOrFails, succeedsOrFails},
		{"false; exit", exitsWithError, unpredictable},
		{"false; exit $?", exitsWithError, unpredictable},
		{"false; ./a", succeedsOrFails, succeedsOrFails},
		{"./a; exit", unpredictable, unpredictable},
		{"break", breaksLoop, unpredictable},
		{"kill 1", unpredictable, unpredictable},
		{". ./env", succeedsOrFails | exitsWithError, unpredictable},
		{"$CMD", unpredictable, unpredictable},
		{`"$(which a)"`, unpredictable, unpredictable},
		{"`cat cmd`", unpredictable, unpredictable},
		{"$DIR/run", succeedsOrFails, unpredictable},
		{"trap ./a TERM INT", succeeds, succeeds},
		{"trap ./a TERM", succeeds, succeeds},
		{"trap ./a USR1 TERM", unpredictable, unpredictable},
		{"trap TERM", unpredictable, unpredictable},
		{"./a b TERM", succeedsOrFails, succeedsOrFails},
		{"wait", succeedsOrFails, succeedsOrFails},
	})
}

func TestOutcomesOfTests(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"[ 1 ]", succeeds, succeeds},
		{"[ '' ]", succeedsOrFails, succeedsOrFails},
		{`[ "$X" ]`, succeedsOrFails, succeedsOrFails},
		{"[ -f a ]", succeedsOrFails, succeedsOrFails},
		{"./a 1 ]", succeedsOrFails, succeedsOrFails},
		{"[ a = a ]", succeeds, succeedsOrFails},
		{"[ a = b ]", fails, succeedsOrFails},
		{"test a != b", succeeds, succeedsOrFails},
		{"test a != a", fails, succeedsOrFails},
		{"test 'a = b'", succeedsOrFails, succeedsOrFails},
		{"test 'a =' b", succeedsOrFails, succeedsOrFails},
		{"[ $X = a ]", succeedsOrFails, succeedsOrFails},
	})
}

func TestOutcomesOfNestedShells(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"sh -c 'exit 3'", fails, succeedsOrFails},
		{"sh -c 'exit 0'", succeedsOrFails, succeedsOrFails},
		{"sh -c 'sleep infinity'", succeedsOrFails, succeedsOrFails},
		{"sh -c ./a", succeedsOrFails, succeedsOrFails},
		{"sh -c 'exit -1'", succeedsOrFails, succeedsOrFails}, // that depends on the shell
		{`sh -c "echo $X; exit 3"`, succeedsOrFails, succeedsOrFails},
	})
}

func TestOutcomesOfLists(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"false; true", succeeds, succeeds},
		{"yes; exit 0", hangs, hangs},
		{"yes; set -e; false", hangs, hangs},
		{"true && yes", hangs, hangs},
		{"false && yes", fails, fails},
		{"true || yes", succeeds, succeeds},
		{"false || yes", hangs, hangs},
		{"./a && yes", fails | hangs, succeedsOrFails},
		{"./a || yes", succeeds | hangs, succeedsOrFails},
		{"./a && false", fails, succeedsOrFails},
		{"./a || true", succeeds, succeeds},
		{"./a || exit", succeeds | exitsWithError, succeedsOrFails | unpredictable},
		{"./a && exit", fails | unpredictable, succeedsOrFails | unpredictable},
		{"! true", fails, fails},
		{"! false", succeeds, succeeds},
		{"! ./a", succeedsOrFails, succeedsOrFails},
		{"! yes", hangs, hangs},
		{"! { ./a || exit 3; }", fails | exitsWithError, succeedsOrFails | unpredictable},
		{"{ false; }", fails, fails},
		{"(exit 3)", fails, unpredictable},
		{"(yes)", hangs, hangs},
	})
}

func TestOutcomesWithOptions(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"set -e; true", succeeds, succeeds},
		{"set -e; false", exitsWithError, unpredictable},
		{"set -e; ./a", succeeds | exitsWithError, unpredictable},
		{"set -e; ! true", fails, fails},
		{"set -e; ! ./a", succeedsOrFails, unpredictable},
		{"set -e; ! { false; true; }", fails, unpredictable},
		{"set -e; false && true", fails, unpredictable},
		{"set -e; false || true", succeeds, succeeds},
		{"set -e; true && false", exitsWithError, unpredictable},
		{"set -e; { false && true; }", fails, unpredictable},
		{"set -e; { false; true; } || yes", succeeds, succeeds},
		{"set -e; (false && true)", exitsWithError, unpredictable},
		{"set -e; (false; true)", exitsWithError, unpredictable},
		{"set -e; if true; then ! true; fi", fails, unpredictable},
		{"set -e; if false; then :; fi", succeeds, unpredictable},
		{"set -e; true | false", exitsWithError, unpredictable},
		{"set -e; f() { false; }", succeeds, unpredictable},
		{"set -e; case a in a) ./a;; esac", succeeds | exitsWithError, unpredictable},
		{"set -e; while :; do ./a && break; done", succeeds | hangs, unpredictable},
		{"set -e; false &", succeeds, succeeds},
		{"(set -e); false", fails, unpredictable},
		{"true && set -e; false", exitsWithError, unpredictable},
		{"./a && set -e", fails | unpredictable, unpredictable},
		{"set -e; ./a && set -e", succeedsOrFails, unpredictable},
		{"set -o pipefail; false", fails, fails},
		{"set -u", succeeds, succeeds},
		{"set -x; echo $X", succeeds, succeeds},
		{"set -u; echo $X", succeeds, unpredictable},
		{"set +e", succeeds, unpredictable},
		{"set", succeeds, unpredictable},
		{"set -- a", unpredictable, unpredictable},
		{"case a in a) set -e;; esac", succeedsOrFails | unpredictable, succeedsOrFails | unpredictable},
	})
}

func TestOutcomesOfBackgroundJobs(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"yes &", succeeds, succeeds},
		{"exit 3 &", succeeds, succeeds | unpredictable},
		{"kill 1 &", succeeds | unpredictable, succeeds | unpredictable},
		{"set -e & false", fails, unpredictable},
		{"yes & wait", hangs, hangs},
		{"yes & wait $!", hangs, hangs},
		{"yes & wait 7", succeedsOrFails, succeedsOrFails},
		{"yes & ./a & wait $!", succeedsOrFails, succeedsOrFails},
		{"yes & (wait)", succeedsOrFails, hangs},
		{"(yes &); wait", succeedsOrFails, hangs},
		{"true && { yes & }; wait", hangs, hangs},
		{"./a && { yes & }; wait", succeedsOrFails, hangs},
		{"yes & case a in a) ./a & ;; esac; wait $!", succeedsOrFails, succeedsOrFails},
	})
}

func TestOutcomesOfBranchesAndLoops(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"if true; then false; else yes; fi", fails, succeedsOrFails},
		{"if false; then false; else yes; fi", hangs, succeedsOrFails},
		{"if false; then false; fi", succeeds, succeedsOrFails},
		{"if ./a; then yes; elif ./b; then exit 3; else false; fi", fails | hangs | exitsWithError, succeedsOrFails | unpredictable},
		{"if yes; then false; fi", hangs, succeedsOrFails},
		{"while true; do ./a; done", hangs, hangs},
		{"until false; do ./a; done", hangs, hangs},
		{"while false; do :; done", succeedsOrFails, succeedsOrFails},
		{"until true; do :; done", succeedsOrFails, succeedsOrFails},
		{"until ./a; do :; done", succeedsOrFails, succeedsOrFails},
		{"while ./a; do exit 3; done", succeedsOrFails | exitsWithError, succeedsOrFails | unpredictable},
		{"while :; do exit 3; done", exitsWithError, unpredictable},
		{"while :; do break; done", succeeds, unpredictable},
		{"while ./a; do break; done", succeedsOrFails, succeedsOrFails | unpredictable},
		{"for i in $X; do break; done", succeedsOrFails, succeedsOrFails | unpredictable},
		{"case a in a) break;; esac", succeedsOrFails | breaksLoop, succeedsOrFails | unpredictable},
		{"false; case a in a) exit;; esac", succeedsOrFails | unpredictable, succeedsOrFails | unpredictable},
		{"for ((;;)); do :; done", hangs, hangs},
		{"for ((;i<3;)); do :; done", succeedsOrFails, succeedsOrFails},
		{"for i in 1; do exit 3; done", exitsWithError, succeedsOrFails | unpredictable},
		{"for i in 1; do false; done", succeedsOrFails, succeedsOrFails},
		{"for i in $X; do exit 3; done", succeedsOrFails | exitsWithError, succeedsOrFails | unpredictable},
		{"for i; do exit 3; done", succeedsOrFails | exitsWithError, succeedsOrFails | unpredictable},
	})
}

func TestOutcomesOfFunctionsAndPipelines(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"f() { exit 3; }", succeeds, succeedsOrFails | unpredictable},
		{"f() { exit 3; }; f", exitsWithError, succeedsOrFails | unpredictable},
		{"f() { exit 0; }", succeeds | unpredictable, succeedsOrFails | unpredictable},
		{"true() { yes; }; true", hangs, succeeds},
		{"true | false", fails, succeedsOrFails},
		{"true | exit 3", fails, succeedsOrFails | unpredictable},
		{"false | ./a", succeedsOrFails, succeedsOrFails},
		{"set -o pipefail; false | ./a", fails, succeedsOrFails},
		{"set -o pipefail; ./a | ./b", succeedsOrFails, succeedsOrFails},
		{"yes | tee /log", hangs, succeedsOrFails},
		{"yes | head", succeedsOrFails, succeedsOrFails},
		{"./a | cat", succeedsOrFails, succeedsOrFails},
		{"kill 1 | ./a", succeedsOrFails | unpredictable, succeedsOrFails | unpredictable},
		{"./a | kill 1", succeedsOrFails | unpredictable, succeedsOrFails | unpredictable},
	})
}

func TestOutcomesOfAWholeScript(t *testing.T) {
	checkOutcomes(t, (*predictor).predictScript, []outcomeCase{
		{"true", unpredictable, unpredictable},
		{"./a", unpredictable, unpredictable},
		{"break", unpredictable, unpredictable},
		{"./a && exit 0; yes", unpredictable, unpredictable},
		{"false", exitsWithError, unpredictable},
		{"yes", hangs, hangs},
		{"./a && yes", hangs | exitsWithError, unpredictable},
		{"echo ${X:?}; yes", hangs | exitsWithError, unpredictable},
		{"echo $((1/N)); yes", hangs | exitsWithError, hangs},
		{"trap 'exit 0' EXIT; false", unpredictable, unpredictable},
		{"trap 'exit 3' TERM; false", exitsWithError, unpredictable},
		{"trap 'exit 0' EXIT; yes", hangs, hangs},
	})
}
