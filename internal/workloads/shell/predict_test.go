package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// An outcomeCase is a script, which is also the name of the case, and its possible outcomes.
type outcomeCase struct {
	script string
	want   outcomeSet
}

// checkOutcomes checks the possible outcomes that predict returns for each script.
func checkOutcomes(t *testing.T, predict func(*predictor, []*syntax.Stmt) outcomeSet, cases []outcomeCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.script, func(t *testing.T) {
			file, err := parseScript(c.script, syntax.LangBash)
			require.NoError(t, err)
			sh := shell{
				name:      "bash",
				script:    c.script,
				container: &pod.Container{},
				firstStep: &Trace{},
				functions: map[string]outcomeSet{},
			}
			assert.Equal(t, describe(c.want), describe(predict(sh.newPredictor(), file.Stmts)))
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
		{"true", succeeds},
		{":", succeeds},
		{"false", fails},
		{"./a", succeedsOrFails},
		{"X=1", succeedsOrFails},
		{"X=$(exit 3)", succeedsOrFails | exitsWithError},
		{"sleep infinity", hangs},
		{"yes", hangs},
		{"tail -f /log", hangs},
		{"tail -n 5 /log", succeedsOrFails},
		{"tail --pid=7 -f /log", succeedsOrFails},
		{"rm -f /log", succeedsOrFails},
		{"exec tail -f /log", hangs},
		{"exec false", exitsWithError},
		{"exec ./a", unpredictable},
		{"exec", succeedsOrFails | exitsWithError},
		{"nice yes", succeedsOrFails},
		{"exit 3", exitsWithError},
		{"exit 0", unpredictable},
		{"/bin/exit 0", succeedsOrFails},
		{"false; exit", exitsWithError},
		{"false; exit $?", exitsWithError},
		{"false; ./a", succeedsOrFails},
		{"./a; exit", unpredictable},
		{"break", breaksLoop},
		{"kill 1", unpredictable},
		{". ./env", succeedsOrFails | exitsWithError},
		{"$CMD", unpredictable},
		{`"$(which a)"`, unpredictable},
		{"`cat cmd`", unpredictable},
		{"$DIR/run", succeedsOrFails},
		{"trap ./a TERM INT", succeeds},
		{"trap ./a TERM", succeeds},
		{"trap ./a USR1 TERM", unpredictable},
		{"trap TERM", unpredictable},
		{"./a b TERM", succeedsOrFails},
		{"wait", succeedsOrFails},
	})
}

func TestOutcomesOfTests(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"[ 1 ]", succeeds},
		{"[ '' ]", succeedsOrFails},
		{`[ "$X" ]`, succeedsOrFails},
		{"[ -f a ]", succeedsOrFails},
		{"./a 1 ]", succeedsOrFails},
		{"[ a = a ]", succeeds},
		{"[ a = b ]", fails},
		{"test a != b", succeeds},
		{"test a != a", fails},
		{"test 'a = b'", succeedsOrFails},
		{"test 'a =' b", succeedsOrFails},
		{"[ $X = a ]", succeedsOrFails},
	})
}

func TestOutcomesOfNestedShells(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"sh -c 'exit 3'", fails},
		{"sh -c 'exit 0'", succeedsOrFails},
		{"sh -c 'sleep infinity'", succeedsOrFails},
		{"sh -c ./a", succeedsOrFails},
		{"sh -c 'exit -1'", succeedsOrFails}, // that depends on the shell
		{`sh -c "echo $X; exit 3"`, succeedsOrFails},
	})
}

func TestOutcomesOfLists(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"false; true", succeeds},
		{"yes; exit 0", hangs},
		{"yes; set -e; false", hangs},
		{"true && yes", hangs},
		{"false && yes", fails},
		{"true || yes", succeeds},
		{"false || yes", hangs},
		{"./a && yes", fails | hangs},
		{"./a || yes", succeeds | hangs},
		{"./a && false", fails},
		{"./a || true", succeeds},
		{"./a || exit", succeeds | exitsWithError},
		{"./a && exit", fails | unpredictable},
		{"! true", fails},
		{"! false", succeeds},
		{"! ./a", succeedsOrFails},
		{"! yes", hangs},
		{"! { ./a || exit 3; }", fails | exitsWithError},
		{"{ false; }", fails},
		{"(exit 3)", fails},
		{"(yes)", hangs},
	})
}

func TestOutcomesWithOptions(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"set -e; true", succeeds},
		{"set -e; false", exitsWithError},
		{"set -e; ./a", succeeds | exitsWithError},
		{"set -e; ! true", fails},
		{"set -e; ! ./a", succeedsOrFails},
		{"set -e; ! { false; true; }", fails},
		{"set -e; false && true", fails},
		{"set -e; false || true", succeeds},
		{"set -e; true && false", exitsWithError},
		{"set -e; { false && true; }", fails},
		{"set -e; { false; true; } || yes", succeeds},
		{"set -e; (false && true)", exitsWithError},
		{"set -e; (false; true)", exitsWithError},
		{"set -e; if true; then ! true; fi", fails},
		{"set -e; if false; then :; fi", succeeds},
		{"set -e; true | false", exitsWithError},
		{"set -e; f() { false; }", succeeds},
		{"set -e; case a in a) ./a;; esac", succeeds | exitsWithError},
		{"set -e; while :; do ./a && break; done", succeeds | hangs},
		{"set -e; false &", succeeds},
		{"(set -e); false", fails},
		{"true && set -e; false", exitsWithError},
		{"./a && set -e", fails | unpredictable},
		{"set -e; ./a && set -e", succeedsOrFails},
		{"set -o pipefail; false", fails},
		{"set -u", succeeds},
		{"set -x; echo $X", succeeds},
		{"set -u; echo $X", succeeds},
		{"set +e", succeeds},
		{"set", succeeds},
		{"set -- a", unpredictable},
		{"case a in a) set -e;; esac", succeedsOrFails | unpredictable},
	})
}

func TestOutcomesOfBackgroundJobs(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"yes &", succeeds},
		{"exit 3 &", succeeds},
		{"kill 1 &", succeeds | unpredictable},
		{"set -e & false", fails},
		{"yes & wait", hangs},
		{"yes & wait $!", hangs},
		{"yes & wait 7", succeedsOrFails},
		{"yes & ./a & wait $!", succeedsOrFails},
		{"yes & (wait)", succeedsOrFails},
		{"(yes &); wait", succeedsOrFails},
		{"true && { yes & }; wait", hangs},
		{"./a && { yes & }; wait", succeedsOrFails},
		{"yes & case a in a) ./a & ;; esac; wait $!", succeedsOrFails},
	})
}

func TestOutcomesOfBranchesAndLoops(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"if true; then false; else yes; fi", fails},
		{"if false; then false; else yes; fi", hangs},
		{"if false; then false; fi", succeeds},
		{"if ./a; then yes; elif ./b; then exit 3; else false; fi", fails | hangs | exitsWithError},
		{"if yes; then false; fi", hangs},
		{"while true; do ./a; done", hangs},
		{"until false; do ./a; done", hangs},
		{"while false; do :; done", succeedsOrFails},
		{"until true; do :; done", succeedsOrFails},
		{"until ./a; do :; done", succeedsOrFails},
		{"while ./a; do exit 3; done", succeedsOrFails | exitsWithError},
		{"while :; do exit 3; done", exitsWithError},
		{"while :; do break; done", succeeds},
		{"while ./a; do break; done", succeedsOrFails},
		{"for i in $X; do break; done", succeedsOrFails},
		{"case a in a) break;; esac", succeedsOrFails | breaksLoop},
		{"false; case a in a) exit;; esac", succeedsOrFails | unpredictable},
		{"for ((;;)); do :; done", hangs},
		{"for ((;i<3;)); do :; done", succeedsOrFails},
		{"for i in 1; do exit 3; done", exitsWithError},
		{"for i in 1; do false; done", succeedsOrFails},
		{"for i in $X; do exit 3; done", succeedsOrFails | exitsWithError},
		{"for i; do exit 3; done", succeedsOrFails | exitsWithError},
	})
}

func TestOutcomesOfFunctionsAndPipelines(t *testing.T) {
	checkOutcomes(t, outcomesOfList, []outcomeCase{
		{"f() { exit 3; }", succeeds},
		{"f() { exit 3; }; f", exitsWithError},
		{"f() { exit 0; }", succeeds | unpredictable},
		{"true() { yes; }; true", hangs},
		{"true | false", fails},
		{"true | exit 3", fails},
		{"false | ./a", succeedsOrFails},
		{"set -o pipefail; false | ./a", fails},
		{"set -o pipefail; ./a | ./b", succeedsOrFails},
		{"yes | tee /log", hangs},
		{"yes | head", succeedsOrFails},
		{"./a | cat", succeedsOrFails},
		{"kill 1 | ./a", succeedsOrFails | unpredictable},
		{"./a | kill 1", succeedsOrFails | unpredictable},
	})
}

func TestOutcomesOfAWholeScript(t *testing.T) {
	checkOutcomes(t, (*predictor).predictScript, []outcomeCase{
		{"true", unpredictable},
		{"./a", unpredictable},
		{"break", unpredictable},
		{"./a && exit 0; yes", unpredictable},
		{"false", exitsWithError},
		{"yes", hangs},
		{"./a && yes", hangs | exitsWithError},
		{"echo ${X:?}; yes", hangs | exitsWithError},
		{"echo $((1/N)); yes", hangs | exitsWithError},
		{"trap 'exit 0' EXIT; false", unpredictable},
		{"trap 'exit 3' TERM; false", exitsWithError},
		{"trap 'exit 0' EXIT; yes", hangs},
	})
}
