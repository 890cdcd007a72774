package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// A fateCase is a script, which is also the name of the case, and its fate under the current rules
// and under the rules V2.
type fateCase struct {
	script      string
	current, v2 fate
}

// checkFates checks the fate that predict returns for each script.
func checkFates(t *testing.T, predict func(*analysis, []*syntax.Stmt) fate, cases []fateCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.script, func(t *testing.T) {
			file, err := parseScript(c.script, syntax.LangBash)
			require.NoError(t, err)
			for rules, want := range map[Rules]fate{Current: c.current, V2: c.v2} {
				sh := shell{
					name:      "bash",
					script:    c.script,
					container: &pod.Container{},
					rules:     rules,
					first:     &Trace{},
					functions: map[string]fate{},
				}
				assert.Equal(t, describe(want), describe(predict(sh.analysis(), file.Stmts)), "rules %d", rules)
			}
		})
	}
}

// describe lists the ways to end that a fate includes.
func describe(f fate) (ways []string) {
	for i, name := range []string{"succeeds", "fails", "hangs", "aborts", "breaks", "leaves"} {
		if f&(1<<i) != 0 {
			ways = append(ways, name)
		}
	}
	return ways
}

func fateOfList(a *analysis, stmts []*syntax.Stmt) fate { return a.list(stmts, asCommand) }

func TestFateOfSimpleCommands(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"true", succeeds, succeeds},
		{":", succeeds, succeeds},
		{"false", fails, fails},
		{"./a", returns, returns},
		{"X=1", returns, returns},
		{"X=$(exit 3)", returns | aborts, returns | leaves},
		{"sleep infinity", hangs, hangs},
		{"yes", hangs, hangs},
		{"tail -f /log", hangs, hangs},
		{"tail -n 5 /log", returns, returns},
		{"tail --pid=7 -f /log", returns, returns},
		{"rm -f /log", returns, returns},
		{"exec tail -f /log", hangs, hangs},
		{"exec false", aborts, leaves},
		{"exec ./a", leaves, leaves},
		{"exec", returns | aborts, leaves},
		{"nice yes", returns, returns},
		{"exit 3", aborts, leaves},
		{"exit 0", leaves, leaves},
		{"/bin/exit 0", returns, returns},
		{"false; exit", aborts, leaves},
		{"false; exit $?", aborts, leaves},
		{"false; ./a", returns, returns},
		{"./a; exit", leaves, leaves},
		{"break", breaks, leaves},
		{"kill 1", leaves, leaves},
		{". ./env", returns | aborts, leaves},
		{"$CMD", leaves, leaves},
		{`"$(which a)"`, leaves, leaves},
		{"`cat cmd`", leaves, leaves},
		{"$DIR/run", returns, leaves},
		{"trap ./a TERM INT", succeeds, succeeds},
		{"trap ./a TERM", succeeds, succeeds},
		{"trap ./a USR1 TERM", leaves, leaves},
		{"trap TERM", leaves, leaves},
		{"./a b TERM", returns, returns},
		{"wait", returns, returns},
	})
}

func TestFateOfTests(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"[ 1 ]", succeeds, succeeds},
		{"[ '' ]", returns, returns},
		{`[ "$X" ]`, returns, returns},
		{"[ -f a ]", returns, returns},
		{"./a 1 ]", returns, returns},
		{"[ a = a ]", succeeds, returns},
		{"[ a = b ]", fails, returns},
		{"test a != b", succeeds, returns},
		{"test a != a", fails, returns},
		{"test 'a = b'", returns, returns},
		{"test 'a =' b", returns, returns},
		{"[ $X = a ]", returns, returns},
	})
}

func TestFateOfNestedShells(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"sh -c 'exit 3'", fails, returns},
		{"sh -c 'exit 0'", returns, returns},
		{"sh -c 'sleep infinity'", returns, returns},
		{"sh -c ./a", returns, returns},
		{"sh -c 'exit -1'", returns, returns}, // that depends on the shell
		{`sh -c "echo $X; exit 3"`, returns, returns},
	})
}

func TestFateOfLists(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"false; true", succeeds, succeeds},
		{"yes; exit 0", hangs, hangs},
		{"yes; set -e; false", hangs, hangs},
		{"true && yes", hangs, hangs},
		{"false && yes", fails, fails},
		{"true || yes", succeeds, succeeds},
		{"false || yes", hangs, hangs},
		{"./a && yes", fails | hangs, returns},
		{"./a || yes", succeeds | hangs, returns},
		{"./a && false", fails, returns},
		{"./a || true", succeeds, succeeds},
		{"./a || exit", succeeds | aborts, returns | leaves},
		{"./a && exit", fails | leaves, returns | leaves},
		{"! true", fails, fails},
		{"! false", succeeds, succeeds},
		{"! ./a", returns, returns},
		{"! yes", hangs, hangs},
		{"! { ./a || exit 3; }", fails | aborts, returns | leaves},
		{"{ false; }", fails, fails},
		{"(exit 3)", fails, leaves},
		{"(yes)", hangs, hangs},
	})
}

func TestFateWithOptions(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"set -e; true", succeeds, succeeds},
		{"set -e; false", aborts, leaves},
		{"set -e; ./a", succeeds | aborts, leaves},
		{"set -e; ! true", fails, fails},
		{"set -e; ! ./a", returns, leaves},
		{"set -e; ! { false; true; }", fails, leaves},
		{"set -e; false && true", fails, leaves},
		{"set -e; false || true", succeeds, succeeds},
		{"set -e; true && false", aborts, leaves},
		{"set -e; { false && true; }", fails, leaves},
		{"set -e; { false; true; } || yes", succeeds, succeeds},
		{"set -e; (false && true)", aborts, leaves},
		{"set -e; (false; true)", aborts, leaves},
		{"set -e; if true; then ! true; fi", fails, leaves},
		{"set -e; if false; then :; fi", succeeds, leaves},
		{"set -e; true | false", aborts, leaves},
		{"set -e; f() { false; }", succeeds, leaves},
		{"set -e; case a in a) ./a;; esac", succeeds | aborts, leaves},
		{"set -e; while :; do ./a && break; done", succeeds | hangs, leaves},
		{"set -e; false &", succeeds, succeeds},
		{"(set -e); false", fails, leaves},
		{"true && set -e; false", aborts, leaves},
		{"./a && set -e", fails | leaves, leaves},
		{"set -e; ./a && set -e", returns, leaves},
		{"set -o pipefail; false", fails, fails},
		{"set -u", succeeds, succeeds},
		{"set -x; echo $X", succeeds, succeeds},
		{"set -u; echo $X", succeeds, leaves},
		{"set +e", succeeds, leaves},
		{"set", succeeds, leaves},
		{"set -- a", leaves, leaves},
		{"case a in a) set -e;; esac", returns | leaves, returns | leaves},
	})
}

func TestFateOfBackgroundJobs(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"yes &", succeeds, succeeds},
		{"exit 3 &", succeeds, succeeds | leaves},
		{"kill 1 &", succeeds | leaves, succeeds | leaves},
		{"set -e & false", fails, leaves},
		{"yes & wait", hangs, hangs},
		{"yes & wait $!", hangs, hangs},
		{"yes & wait 7", returns, returns},
		{"yes & ./a & wait $!", returns, returns},
		{"yes & (wait)", returns, hangs},
		{"(yes &); wait", returns, hangs},
		{"true && { yes & }; wait", hangs, hangs},
		{"./a && { yes & }; wait", returns, hangs},
		{"yes & case a in a) ./a & ;; esac; wait $!", returns, returns},
	})
}

func TestFateOfBranchesAndLoops(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"if true; then false; else yes; fi", fails, returns},
		{"if false; then false; else yes; fi", hangs, returns},
		{"if false; then false; fi", succeeds, returns},
		{"if ./a; then yes; elif ./b; then exit 3; else false; fi", fails | hangs | aborts, returns | leaves},
		{"if yes; then false; fi", hangs, returns},
		{"while true; do ./a; done", hangs, hangs},
		{"until false; do ./a; done", hangs, hangs},
		{"while false; do :; done", returns, returns},
		{"until true; do :; done", returns, returns},
		{"until ./a; do :; done", returns, returns},
		{"while ./a; do exit 3; done", returns | aborts, returns | leaves},
		{"while :; do exit 3; done", aborts, leaves},
		{"while :; do break; done", succeeds, leaves},
		{"while ./a; do break; done", returns, returns | leaves},
		{"for i in $X; do break; done", returns, returns | leaves},
		{"case a in a) break;; esac", returns | breaks, returns | leaves},
		{"false; case a in a) exit;; esac", returns | leaves, returns | leaves},
		{"for ((;;)); do :; done", hangs, hangs},
		{"for ((;i<3;)); do :; done", returns, returns},
		{"for i in 1; do exit 3; done", aborts, returns | leaves},
		{"for i in 1; do false; done", returns, returns},
		{"for i in $X; do exit 3; done", returns | aborts, returns | leaves},
		{"for i; do exit 3; done", returns | aborts, returns | leaves},
	})
}

func TestFateOfFunctionsAndPipelines(t *testing.T) {
	checkFates(t, fateOfList, []fateCase{
		{"f() { exit 3; }", succeeds, returns | leaves},
		{"f() { exit 3; }; f", aborts, returns | leaves},
		{"f() { exit 0; }", succeeds | leaves, returns | leaves},
		{"true() { yes; }; true", hangs, succeeds},
		{"true | false", fails, returns},
		{"true | exit 3", fails, returns | leaves},
		{"false | ./a", returns, returns},
		{"set -o pipefail; false | ./a", fails, returns},
		{"set -o pipefail; ./a | ./b", returns, returns},
		{"yes | tee /log", hangs, returns},
		{"yes | head", returns, returns},
		{"./a | cat", returns, returns},
		{"kill 1 | ./a", returns | leaves, returns | leaves},
		{"./a | kill 1", returns | leaves, returns | leaves},
	})
}

func TestFateOfAWholeScript(t *testing.T) {
	checkFates(t, (*analysis).whole, []fateCase{
		{"true", leaves, leaves},
		{"./a", leaves, leaves},
		{"break", leaves, leaves},
		{"./a && exit 0; yes", leaves, leaves},
		{"false", aborts, leaves},
		{"yes", hangs, hangs},
		{"./a && yes", hangs | aborts, leaves},
		{"echo ${X:?}; yes", hangs | aborts, leaves},
		{"echo $((1/N)); yes", hangs | aborts, hangs},
		{"trap 'exit 0' EXIT; false", leaves, leaves},
		{"trap 'exit 3' TERM; false", aborts, leaves},
		{"trap 'exit 0' EXIT; yes", hangs, hangs},
	})
}
