package shell_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

func TestPipedDumps(t *testing.T) {
	piped := func(word int, program string) shell.Fault {
		return shell.Fault{
			Word:     word,
			Problem:  "the container succeeds even if the dump fails; use set -e and dump to a file first",
			Evidence: "the output of " + program + " is piped on without pipefail, and a pipeline has the exit code of its last command",
		}
	}
	sh := func(text string) *pod.Container { return command("sh", "-c", text) }
	for _, c := range []faultCase{
		{"pg_dump", sh("pg_dump db | gzip"), piped(2, "pg_dump")},
		{"a path and a longer pipeline", sh("ls | wc; /usr/bin/mysqldump db | gzip | upload"), piped(2, "mysqldump")},
		{"pg_dumpall", sh("pg_dumpall | gzip"), piped(2, "pg_dumpall")},
		{"mariadb-dump", sh("mariadb-dump | gzip"), piped(2, "mariadb-dump")},
		{"after a launcher", command("tini", "--", "ash", "-ec", "mongodump | gzip", "name"), piped(4, "mongodump")},
		{"a dump to a file", sh("pg_dump db >f && gzip f"), noFault},
		{"a dump at the end of a pipeline", sh("echo secret | pg_dump db"), noFault},
		{"the version", sh("pg_dump --version | head"), noFault},
		{"a group of commands", sh("{ date; } | gzip"), noFault},
		{"pipefail", sh("set -o pipefail; pg_dump | gzip"), noFault},
		{"pipefail on the command line", command("bash", "-o", "pipefail", "-c", "pg_dump | gzip"), noFault},
		{"pipefail in a variable", withEnv(sh("pg_dump | gzip"), pod.EnvVar{Name: "SHELLOPTS", Value: "pipefail"}), noFault},
		{"PIPESTATUS", sh("pg_dump | gzip; exit ${PIPESTATUS[0]}"), noFault},
		{"a sourced file", sh("source lib; pg_dump | gzip"), noFault},
		{"a file that is read with a dot", sh(". lib; pg_dump | gzip"), noFault},
		{"no command", command(), noFault},
		{"no shell", command("python", "-c", "pg_dump | gzip"), noFault},
		{"no -c", command("sh", "pg_dump | gzip"), noFault},
		{"a syntax error", sh("pg_dump | gzip; echo 'a"), noFault},
		{"an empty script", sh("# nothing"), noFault},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, shell.MaskOf(c.container, true), "main container")
			assert.Equal(t, c.want, shell.MaskOf(c.container, false), "init container")
		})
	}
}

func TestIgnoredFailuresAtTheEnd(t *testing.T) {
	for _, c := range []struct {
		name, flags, script string
		ignored             string // empty if the script is fine
	}{
		{"true", "-c", "./work -v || true", "./work"},
		{"a path", "-c", "./a; ./work || /bin/true", "./work"},
		{"a colon", "-c", "./a && ./b || :", "./a"},
		{"an assignment before it", "-c", "X=1; ./work || true", "./work"},
		{"not at the end", "-c", "./a || true; ./work", ""},
		{"a handler", "-c", "./work || ./alert", ""},
		{"and", "-c", "./work && true", ""},
		{"a wait that may give up", "-c", "timeout 5 ./wait || true", ""},
		{"an earlier exit", "-c", "./work || exit 1; ./clean || true", ""},
		{"an earlier exec", "-c", "test -f a && exec ./work; ./clean || true", ""},
		{"errexit without earlier work", "-ec", "echo start; ./work || true", "./work"},
		{"errexit on the command line", "-ec", "./work; ./clean || true", ""},
		{"errexit in a group of flags", "-c", "set -ue; ./work; ./clean || true", ""},
		{"errexit by name", "-c", "set -o errexit; ./work; ./clean || true", ""},
		{"errexit after the earlier work", "-c", "./a; set -e; ./work || true", "./work"},
		{"other options", "-c", "set -x -o pipefail; ./a; ./work || true", "./work"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var want shell.Fault
			if c.ignored != "" {
				want = shell.Fault{
					Word:     2,
					Problem:  "the container succeeds even if its work fails, so the Job never retries or reports it; ignore only the failures that you expect",
					Evidence: fmt.Sprintf("the script ends by ignoring the exit code of %q on line 1", c.ignored),
				}
			}
			container := command("sh", c.flags, c.script)
			assert.Equal(t, want, shell.MaskOf(container, true), "main container")
			assert.Zero(t, shell.MaskOf(container, false), "init container")
		})
	}
}
