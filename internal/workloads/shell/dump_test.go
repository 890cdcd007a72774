package shell_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
)

func TestUncheckedDumps(t *testing.T) {
	cases := map[string]string{ // the dump whose failure each script hides
		"pg_dump db >f; upload f":                               "pg_dump",
		"pg_dump -f f; gzip f; upload f.gz":                     "pg_dump",
		"set -o pipefail; pg_dump | gzip >f; upload f":          "pg_dump",
		"pg_dump >f && upload f; rm f":                          "pg_dump",
		"for d in a b; do mysqldump $d >$d; gzip $d; done; put": "mysqldump",
		"pg_dump a >a; pg_dump b >b":                            "pg_dump",
		"pg_dump >f; pg_restore --list f; upload f":             "pg_dump", // the check's exit code is lost too
		`[ -n "$A" ] || exit 1; pg_dump >f; upload f`:           "pg_dump",

		"pg_dump >f":                                        "",
		"pg_dump --version; work":                           "",
		"set -e; pg_dump >f; upload f":                      "",
		"pg_dump >f || exit; upload f":                      "",
		"pg_dump >f && upload f":                            "",
		"pg_dump >f || alert; upload":                       "",
		"pg_dump >f & work":                                 "",
		"pg_dump >f; rc=$?; report":                         "",
		"pg_dump | gzip >f; rc=${PIPESTATUS[0]}; report":    "",
		"if pg_dump >f; then upload f; fi; clean":           "",
		"pg_dump >f && ok=1; if ! $ok; then exit 1; fi":     "",
		"pg_dump >f; [ -s f ] || exit 1; upload f":          "",
		"pg_dump >f; upload f || exit 1; find /old -delete": "", // a known miss: any exit counts as a check
	}
	for _, check := range []string{
		"[ -s f ]", "[[ -s f ]]", "(( size > 0 ))", "test -s f && upload f", "tail f | grep complete", "pg_restore --list f",
		"/app/check-backup", "verify f", "validate f",
	} {
		cases["pg_dump >f; "+check] = ""
	}
	for script, dump := range cases {
		for _, isMain := range []bool{true, false} {
			fault := shell.MaskOf(command("bash", "-c", script), isMain)
			if dump == "" {
				assert.Zero(t, fault, script)
			} else {
				assert.Contains(t, fault.Evidence, fmt.Sprintf("goes on if %q on line 1", dump), script)
			}
		}
	}
}

func TestOnlyBashIsAdvisedToUsePipefail(t *testing.T) {
	for program, want := range map[string]string{
		"/bin/bash": "use set -eo pipefail, or use set -e and dump to a file first",
		"/bin/sh":   "use set -e and dump to a file first",
		"dash":      "use set -e and dump to a file first",
		"ash":       "use set -e and dump to a file first",
	} {
		fault := shell.MaskOf(command(program, "-c", "date; pg_dump | gzip >f && upload f"), true)
		assert.Equal(t, "the container succeeds even if the dump fails; "+want, fault.Problem, program)
	}
}

func TestPipefailIsNotAdvisedIfItMayFailAGoodRun(t *testing.T) {
	for rest, isAdvised := range map[string]bool{
		"zcat f | head -5":                false,
		"ls | grep old | xargs -r rm":     false,
		"ls -t | tail -n +8 | xargs rm":   true,
		"head -1 notes && upload f notes": true,
	} {
		fault := shell.MaskOf(command("bash", "-c", "pg_dump | gzip >f; "+rest), true)
		assert.Contains(t, fault.Problem, "dump to a file first", rest)
		assert.Equal(t, isAdvised, strings.Contains(fault.Problem, "pipefail"), rest)
	}
}
