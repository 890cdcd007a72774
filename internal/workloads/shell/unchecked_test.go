package shell_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

func TestUncheckedWork(t *testing.T) {
	cases := map[string]string{ // the work whose failure each script hides
		"prepare; work -v\necho done":               "work",
		"set +ux; work; echo done":                  "work",
		"#!/bin/sh -e\nwork; echo done":             "work",
		"a && b; echo done":                         "a",
		"cat file | work; echo done":                "work",
		"work; echo $(version); echo $?":            "work",
		"for i in 1 2; do work; done; echo done":    "work",
		"if needed; then work; fi; echo done":       "work",
		`[ -n "$A" ] || exit 1; work; echo done`:    "work",
		"log() { echo $1; }; work; echo done":       "work",
		"until ready; do sleep 1; done; work; date": "work",

		"work":                                      "",
		"work && echo done":                         "",
		"work; echo done | upload":                  "",
		"work; ls /out/report.csv":                  "",
		"work; ls /out/*":                           "",
		"work; lsof":                                "",
		"work; dateutil":                            "",
		"work; sleep infinity":                      "",
		"work & echo started":                       "",
		"work || exit; echo done":                   "",
		"work || exit 1; notify; echo done":         "",
		"work || echo skipped; echo done":           "",
		"list | grep a; echo done":                  "",
		"work; code=$?; echo done; exit $code":      "",
		"work; [ $? = 0 ] || exit 1; echo done":     "",
		"prepare; exec work; echo done":             "",
		"until work; do sleep 1; done; echo done":   "",
		"die() { exit 1; }; a || die; b; echo done": "",
	}
	for _, ending := range []string{"/bin/echo", "printf done", "date", "true", ":", "sleep 5", "exit 0", "ls", "ls -l /out", "df -h", "du -s /out;"} {
		cases["work; "+ending] = "work"
	}
	for _, handler := range []string{"set -eu", "set +e", "set +xe", "shopt -so errexit", "set -o errexit", "trap 'exit 1' ERR", "source lib", ". lib", "eval $SETUP"} {
		cases[handler+"; work; echo done"] = ""
	}
	const minor = "echo printf date true : sleep set unset cd mkdir touch rm test [ cat ls pwd env printenv hostname id whoami df du head tail tee grep wc wait umask ulimit uname nproc free"
	for program := range strings.FieldsSeq(minor) {
		cases[program+" x; echo done"] = ""
	}
	for script, work := range cases {
		fault := shell.MaskOf(command("sh", "-c", script), true)
		if work == "" {
			assert.Zero(t, fault, script)
		} else {
			assert.Contains(t, fault.Evidence, fmt.Sprintf("goes on if %q on line", work), script)
		}
	}
}

func TestErrexitFromOutsideTheScript(t *testing.T) {
	const script = "work; echo done"
	assert.Zero(t, shell.MaskOf(command("sh", "-ec", script), true))
	assert.Zero(t, shell.MaskOf(withEnv(command("bash", "-c", script), pod.EnvVar{Name: "SHELLOPTS", Value: "errexit"}), true))
}
