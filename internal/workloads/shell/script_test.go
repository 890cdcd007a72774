package shell_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
)

// guessed starts the assumptions of a script that fails although it has unsupported statements.
const guessed = ", assuming that the parts that jobsim cannot follow take 5s"

func TestExit(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"", "exit 0"},
		{"exit", "exit 0"},
		{"exit 3; sleep 9", "exit 3"},
		{"exit 0; ./a", "exit 0"},
		{"false", "exit 1"},
		{"false; true", "exit 0"},
		{"false; :", "exit 0"},
		{"false; exit", "exit 1"},
		{"false; exit $?", "exit 1"},
		{"true; exit $?", "exit 0"},
		{"exit 255", "exit 255"},
		{"exit 256", "exit 0"},
		{"exit 300", "exit 44"},
		{"exit 010", "exit 10"},
		{"exit -1", "exit 255"},
		{"exit 2147483647", "exit 255"},
		{"exit 2147483648", unknown},
		{"exit now", "exit 2"},
		{"exit n*", unknown},
		{"exit $N", unknown},
		{"exit 1 2", unknown},
		{"/bin/exit 1", unknown},
	})
}

func TestSleep(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"sleep 0", "exit 0"},
		{"sleep 2; sleep 3s", "exit 0 after 5s"},
		{"sleep 1d 1h 1m .5", "exit 0 after 25h1m0.5s"},
		{"sleep 0.0000016", "exit 0 after 2µs"},
		{`"sleep" '4'`, "exit 0 after 4s"},
		{"sleep 3; sleep infinity; exit 1", "hang after 3s"},
		{"sleep inf", "hang"},
		{"sleep 36499d", "exit 0 after 875976h0m0s"},
		{"sleep 36500d", "hang"},
		{"sleep 36000d; sleep 36000d; sleep 36000d", "exit 0 after 2562047h47m16.854775807s"},
		{"sleep", "exit 1"},
		{"sleep 1ms", "exit 1"},
		{"sleep 5 soon", "exit 1"},
		{"sleep 1e3", unknown},
		{"sleep $N", unknown},
	})
}

func TestListsAndErrexit(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"true && sleep 2", "exit 0 after 2s"},
		{"false && sleep 2", "exit 1"},
		{"true || sleep 2", "exit 0"},
		{"false || sleep 2", "exit 0 after 2s"},
		{"false && sleep 9 || exit 3", "exit 3"},
		{"true || ./a", "exit 0"},
		{"true && ./a", unknown},
		{"./a && true", unknown},
		{"exit 2 || sleep 9; sleep 9", "exit 2"},
		{"sleep 1 && sleep 2 &", unknown},
		{"true | sleep 2", unknown},
		{"set -e; true; sleep 1; false; exit 3", "exit 1 after 1s"},
		{"set -e; set +e; false; exit 3", "exit 3"},
		{"set -e; false && true; exit 3", "exit 3"},
		{"set -e; false || false; exit 3", "exit 1"},
		{"set -e; true && false || exit 3", "exit 3"},
		{"set -c", unknown},
		{"set -l", unknown},
		{"set -- a", unknown},
	})
}

func TestExec(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"exec sleep 3; exit 1", "exit 0 after 3s"},
		{"exec false; sleep 3", "exit 1"},
		{"exec tail -f /dev/null", "hang"},
		{"exec", unknown},
		{"exec exit 0", unknown},
		{"exec ./a; exit 1", unknown},
	})
}

func TestUnsupportedStatements(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"sleep 1; ./a", unknown},
		{"X=1", unknown},
		{"X=1 true", unknown},
		{"! false", unknown},
		{"echo $(./a)", unknown},
		{`echo "$(./a)"`, unknown},
		{"echo $'a'", unknown},
		{"echo $!", unknown},
		{"echo a >&3", unknown},
		{"echo a 3>&1", unknown},
		{"echo a </dev/null", unknown},
		{"echo a >$FILE", unknown},
		{"date -s now", unknown},
	})
}

func TestScriptsThatFailWhateverTheirProgramsDo(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"./a; sleep 30; exit 3", "exit 3 after 35s" + guessed + " and `./a` succeeds"},
		{"./a; ./b; ./a; exit 3", "exit 3 after 5s" + guessed + ", `./a` succeeds and `./b` succeeds"},
		{"./a || exit 2; false", "exit 1 after 5s" + guessed + " and `./a` succeeds"},
		{"false; ./a && exit 2; exit 3", "exit 2 after 5s" + guessed + " and `./a` succeeds"},
		{"./a 1 2 3; exit 3", "exit 3 after 5s" + guessed + " and `./a ...` succeeds"},
		{"X=1 ./a; exit 3", "exit 3 after 5s" + guessed + " and `... ./a` succeeds"},
		{"(exit 4)", "exit 4 after 5s" + guessed + " and `(exit 4)` exits with 4"},
		{"(exit 4); exit 3", "exit 3 after 5s" + guessed + " and `(exit 4)` exits with 4"},
		{"(exit 4) || exit 2; exit 3", "exit 2 after 5s" + guessed + " and `(exit 4)` exits with 4"},
		{"false; X=1 && exit 2; exit 3", "exit 2 after 5s" + guessed + " and the command on line 1 succeeds"},
		{"{ exit 4; }; exit 3", "exit 4 after 5s" + guessed + " and `{ exit 4; }` exits with 4"},
		{"{ set -e; }; false; exit 3", "exit 1 after 5s" + guessed + " and `{ set -e; }` succeeds"},
		{"! true", "exit 1 after 5s" + guessed + " and `! true` exits with 1"},
		{"set -e; ! true; exit 3", "exit 3 after 5s" + guessed + " and `! true` exits with 1"},
		{"set -e; { false; } || exit 3", "exit 3 after 5s" + guessed + " and `{ false; }` exits with 1"},
		{"sleep() { false; }; sleep 9", "exit 1 after 5s" + guessed + ", `sleep() { false; }` succeeds and `sleep 9` exits with 1"},
		{"sh -c 'exit 7'", "exit 7 after 5s" + guessed + " and `sh ...` exits with 7"},
		{"for i in 1; do exit 7; done", "exit 7 after 5s" + guessed + " and `... exit ...` exits with 7"},
		{"{ (exit 7); [ a = b ]; }", "exit 1 after 5s" + guessed + " and `... exit ...` exits with 1"},
		{"./a & wait; exit 3", "exit 3 after 5s" + guessed + ", `./a ...` succeeds and `wait` succeeds"},
		{"sleep 9 & ./a; wait; exit 3", "exit 3 after 5s" + guessed + ", `./a` succeeds and `wait` succeeds"},
		{"trap ./a EXIT; exit 3", "exit 3 after 5s" + guessed + " and `trap ...` succeeds"},
		{"./a || exit 1", unknown},
		{"trap 'exit 0' EXIT; ./a; exit 1", unknown},
	})
}

func TestAGuessDoesNotHideACertainFailure(t *testing.T) {
	steps := shell.Parse(script("app", "bash", "(exit 4); { exit; }"))
	assert.EqualValues(t, 4, steps.Total().ExitCode)
}

func TestEndlessScripts(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"sleep 3; false; while :; do ./a; done", "hang after 3s"},
		{"./setup; sleep infinity", "hang"},
		{"./setup && sleep infinity", "hang, assuming that it does not fail first"},
		{"./setup || sleep infinity", unknown},
	})
}

func TestSyntaxErrors(t *testing.T) {
	const rejected = ", assuming that the shell rejects the script at "
	checkScripts(t, "bash", []scriptCase{
		{"sleep 3; echo 'a", "exit 2" + rejected + "1:15: reached EOF without closing quote `'`"},
		{"\necho 'a", "exit 2" + rejected + "2:6: reached EOF without closing quote `'`"},
		{"sleep 3\nsleep 4\necho 'a\nb", "exit 2 after 7s" + rejected + "3:6: reached EOF without closing quote `'`"},
		{"sleep 3\nsleep 4 \\\n'a", "exit 2 after 3s" + rejected + "3:1: reached EOF without closing quote `'`"},
		{"exit 0\necho 'a", "exit 0" + rejected + "2:6: reached EOF without closing quote `'`"},
		{"cat <<E", unknown}, // a shell accepts a here-document without an end
		{"let", unknown},     // only bash has a syntax for let
	})
}

func TestBackgroundJobs(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"wait", "exit 0"},
		{"false &", "exit 0"},
		{"false; sleep 1 &", "exit 0"},
		{"false & wait", "exit 0"},
		{"exit 3 & wait ${!}", "exit 3"},
		{"sleep 1; sleep 2 & wait", "exit 0 after 3s"},
		{"sleep 2 & sleep 5; wait $!", "exit 0 after 5s"},
		{"sleep 1; sleep infinity & wait", "hang after 1s"},
		{"set -x; sleep 2 & wait", "exit 0 after 2s"},
		{"sleep 9 & wait & wait $!", "exit 0"}, // a job cannot wait for its parent's jobs
		{"wait $!", unknown},
		{"sleep 2 & wait 7", unknown},
		{"./a &", unknown},
		{"tail -f /dev/null &", unknown},
		{"echo a &", unknown},
		{"{ sleep 2; } &", unknown},
	})
}

func TestTrapsWithoutASignal(t *testing.T) {
	checkScripts(t, "bash", []scriptCase{
		{"trap -- 'exit 4' 0", "exit 4"},
		{"trap 'exit 4' INT EXIT", "exit 4"},
		{"trap 'sleep 1' EXIT; exit 3", "exit 3 after 1s"},
		{"trap false EXIT", "exit 0"},
		{"trap 'sleep 1' EXIT; sleep 2", "exit 0 after 3s"},
		{"trap 'exit 4' EXIT; trap : TERM", "exit 4"},
		{"trap 'exit 4' EXIT; trap - EXIT", "exit 0"},
		{"trap 'exit 4' EXIT; trap '' EXIT", "exit 0"},
		{"trap 'exit 4' EXIT; sleep infinity", "hang"},
		{"trap 'exit 4' EXIT; trap '' TERM; exec sleep 2", "exit 0 after 2s"},
		{"trap 'trap - TERM; exit 4' EXIT", "exit 4"},
		{`trap 'trap "" TERM; exit 4' EXIT`, "exit 4"},
		{"trap 'trap : TERM; exit 4' EXIT", unknown},
		{"trap 'true || ./a' EXIT", "exit 0"},
		{"true; trap 'exit 4' EXIT; set -e; false", "exit 4"},
		{"trap 'false; ./a' EXIT; set -e", unknown},
		{"set -e; trap 'false; ./a' EXIT; set +e", unknown},
		{"trap '(' EXIT", unknown},
		{"trap", unknown},
		{"trap TERM", unknown},
		{"trap : USR1", unknown},
	})
	checkScripts(t, "dash", []scriptCase{
		{"trap : SIGTERM", "exit 1"},
		{"trap 'exit 4' SIGTERM EXIT", "exit 1"},
		{"trap 'exit 4' EXIT SIGTERM", "exit 4"},
		{"trap 'exit -1' EXIT; trap - EXIT", "exit 0"}, // an action that never runs assumes nothing
	})
}
