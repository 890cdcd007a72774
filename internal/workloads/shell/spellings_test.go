package shell_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
)

// forEach runs a subtest for each item of a list that is separated by commas. The subtest gets the
// template with the item in place of "…".
func forEach(t *testing.T, template, list string, check func(t *testing.T, text string)) {
	t.Helper()
	for item := range strings.SplitSeq(list, ",") {
		text := strings.ReplaceAll(template, "…", item)
		t.Run(text, func(t *testing.T) { check(t, text) })
	}
}

func TestSpellingsInScripts(t *testing.T) {
	const mayFail = "hang, assuming that it does not fail first"
	for _, c := range []struct{ script, list, want string }{
		{"set …; false; exit 3", "-E,-a,-f,-u,-v,-x,+u,+x,-o nounset,-o xtrace,-o pipefail,-e +o errexit", "exit 3"},
		{"set -u; echo …", "$A,${A}", "exit 0, assuming that $A is set"},
		{"set -u; ./a …; sleep infinity", "${#A},${A%b},${A#b},${A/b/c}", "hang, assuming that $A is set"},
		{"set -u; echo …", "$1", "exit 0, assuming that $1 is set"},
		{"echo a >…", "/dev/null,/dev/stdout,/dev/stderr,/dev/termination-log,&1,&2", "exit 0"},
		{"sleep …", "'$N','*','?','[1]','{1}','~',-0,--,-.0,' 1',+1,0x1,INF,1e3,1e+3,1.5e-3", unknown},
		{"tail … /dev/null", "-f,-F,-qf,-fq,--follow,--follow=name,-n +1 -f,-s 0.5 -f", "hang"},
		{"trap ./a …; ./b; sleep infinity", "TERM,INT,HUP,QUIT,SIGTERM,SIGINT,SIGHUP,SIGQUIT,EXIT,0,1,2,3,15", "hang"},
		{"trap ./a …; ./b; sleep infinity", "USR1,ERR,4", unknown},
		{"trap …; ./a; exit 1", "'exit 0' EXIT,'exit 0' 0,$A EXIT", unknown},
		{"./a; … a; sleep infinity", "exit $N,break,return,exec,eval,kill,pkill,killall,command,builtin,alias,set,trap", unknown},
		{"./a; …; sleep infinity", "exec,source a,. a,shift,command -v a,./b ${A?},./b ${A:?},./b $((1/A)),./b $((1%A)),readonly A", mayFail},
		{"while …; do ./a; done", "[ a = a ],[ a != b ],test a = a,test a != b", "hang"},
		{"yes | …", "cat,tee a", "hang"},
	} {
		forEach(t, c.script, c.list, func(t *testing.T, text string) {
			assert.Equal(t, c.want, outcome(script("app", "bash", text)))
		})
	}
}

func TestEachNamedOptionHasItsOwnEffect(t *testing.T) {
	for _, c := range []struct{ option, outcome, output string }{
		{"errexit", "exit 1", "$A"},
		{"nounset", "exit 0, assuming that $A is set", "$A"},
		{"xtrace", "exit 0", "+ echo $A|$A|+ false|+ true"},
		{"pipefail", "exit 0", "$A"},
	} {
		t.Run(c.option, func(t *testing.T) {
			container := command("bash", "-o", c.option, "-c", "echo $A; false; true")
			assert.Equal(t, c.outcome, outcome(container))
			assert.Equal(t, c.output, output(container))
		})
	}
}

func TestEscapesInDoubleQuotes(t *testing.T) {
	assert.Equal(t, "$ ` \" \\ \\a", output(command("bash", "-c", "echo \"\\$ \\` \\\" \\\\ \\a\"")))
}

func TestKnownImages(t *testing.T) {
	const trapsSIGTERM = "trap 'exit 3' SIGTERM; sleep 20 & wait"
	forEach(t, "…", "busybox,a/busybox:1,alpine,alpine@sha256:1", func(t *testing.T, image string) {
		assert.Equal(t, "exit 1", outcome(argsOnly(image, "false")))
		assert.Equal(t, "exit 0, assuming that the image has bash", outcome(script(image, "bash", "true")))
	})
	forEach(t, "…", "debian,a/debian:12,ubuntu,ubuntu@sha256:1", func(t *testing.T, image string) {
		assert.Equal(t, "exit 1", outcome(argsOnly(image, "false")))
		assert.Equal(t, "ignores", respond(script(image, "sh", trapsSIGTERM), true, signalAt))
	})
}

func TestSourcedFilesMaySetATrap(t *testing.T) {
	forEach(t, "…; sleep infinity", "source a,true; . a,true && . a,false || . a,{ . a; },true\n. a", func(t *testing.T, text string) {
		assert.Equal(t, "ignores; the files that the script sources set no trap", respond(script("app", "bash", text), true, signalAt))
	})
}

func TestEveryDumpProgram(t *testing.T) {
	forEach(t, "…", "pg_dump,pg_dumpall,mysqldump,mariadb-dump,mongodump", func(t *testing.T, program string) {
		assert.Equal(t, "the output of "+program+" is piped on without pipefail, and a pipeline has the exit code of its last command",
			shell.MaskOf(command("sh", "-c", program+" | gzip"), true).Evidence)
	})
}

func TestSpellingsInCommandLines(t *testing.T) {
	const (
		fine      = ""
		noScript  = "the shell has -c but no script; add the script as the next item"
		unsplit   = "a shell, each of its flags and its script must be separate items of the list"
		fileName  = "the shell takes the script for a file name; put -c before it"
		operator  = "no shell interprets this command; to use its syntax, write one script for sh -c"
		unread    = "the shell runs only the first item after -c; put the others into it"
		separator = "·"
	)
	for _, c := range []struct{ words, list, want string }{
		{"…·sh·-c", "env,/usr/bin/env,tini,dumb-init,--", noScript},
		{"…·-c", "sh,bash,ash,dash,/bin/sh", noScript},
		{"… -c·true", "sh,bash,ash,dash,ksh,zsh", unsplit},
		{"sh·a…b", " ,;,|,&", fileName},
		{"sh·…", "+a b,{a b,a{ b", fine},
		{"run·…", "&&,||,>/a,>>/a,1>/a,2>/a,&>/a,>&1,>&2,>>·/a,1>·ab,2>·./a,&>·$A,<·Ab,|·wc", operator},
		{"…·a·&&·b", "ssh,/usr/bin/ssh,watch,parallel,expr,cmd,CMD,powershell,pwsh,a.exe,C:\\a,run·-c,run·-ec,{{.A}}", fine},
		{"run·…·|·file", "-d,-F,-s,-t,-e,--separator,--output-delimiter,tr,grep,/bin/egrep", fine},
		{"sh·-c·…·a", "b $0,b ${1},b $@,b $*,b ${!1},b ${#1},b $#,b ${#},getopts b c,eval b,source b,b $BASH_ARGV," +
			"for b; do c; done,for b do c; done,. b,b;. c,b&. c,b; . c,$B,b {{.C}}", fine},
		{"sh·-c·…·a", "b ${#B},b $B,for b in c; do d; done", unread},
		{"sh·-c·true·…", ",-,--,_,sh,bash,/bin/bash", fine},
	} {
		forEach(t, c.words, c.list, func(t *testing.T, line string) {
			assert.Equal(t, c.want, shell.FaultOf(command(strings.Split(line, separator)...)).Problem)
		})
	}
}

func TestWhatCastsDoubtOnASyntaxError(t *testing.T) {
	for _, c := range []struct {
		list      string
		isCertain bool
	}{
		{`a ${B-c},a ${B:=c},a ${B?c},a ${B+c},a ${B##*.},a ${B%c},a ${B/c/d},[[ -f "${B}" ]],[[ $B != c ]],a $((1 + 2)),exec >a,exec 2>a`, true},
		{"a <<<b,a `b`,a ${B[0]},((a)),[[ a < b ]],a $[1],exit,exec a", false},
	} {
		forEach(t, "…\necho 'a", c.list, func(t *testing.T, text string) {
			fault := shell.FaultOf(command("bash", "-c", text))
			assert.Equal(t, "the script has a syntax error", fault.Problem)
			assert.Equal(t, c.isCertain, fault.IsCertain)
		})
	}
}
