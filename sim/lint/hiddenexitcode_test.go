package lint_test

import (
	"fmt"
	"testing"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestJobsThatCompleteAlthoughTheirWorkHasFailed(t *testing.T) {
	const httpError = "such as 401 or 500; unless that is expected, add --fail to curl; a retry then repeats the request"
	for _, c := range []struct{ name, script, want string }{
		{"a piped dump", "pg_dump shop | gzip > /backup/shop.gz", "use set -eo pipefail, or use set -e and dump to a file first"},
		{
			"a dump to a file",
			"pg_dump shop > /tmp/shop.sql\ngzip /tmp/shop.sql\naws s3 cp /tmp/shop.sql.gz s3://backups/\nfind /backup -mtime +7 -delete",
			`goes on if "pg_dump" on line 1 fails`,
		},
		{"only pipefail", "set -o pipefail\npg_dump shop | gzip > /tmp/shop.gz\naws s3 cp /tmp/shop.gz s3://backups/", "even if the dump fails"},
		{"curl", "curl -s -X POST http://billing/tasks/remind || exit 1", httpError},
		{"a final ls", "/app/renew-ticket\nls -l /tickets", `goes on if "/app/renew-ticket" on line 1 fails`},

		{"curl that fails", "curl -fsS -X POST http://billing/tasks/remind", ""},
		{"a checked status", `code=$(curl -s -o /dev/null -w "%{http_code}" http://search/reindex)` + "\n" + `[ "$code" = 200 ]`, ""},
		{"a notification", "set -e\n/app/charge-customers\ncurl -d finished http://chat/hook", ""},
		{"a deletion", "curl -X DELETE http://search/indexes/old", ""},
		{"a dump with set -e", "set -e\npg_dump shop > /tmp/shop.sql\naws s3 cp /tmp/shop.sql s3://backups/\nls -l /tmp", ""},
		{"a checked dump", "pg_dump -Fc shop > /backup/shop\npg_restore --list /backup/shop", ""},
		{"preparation", "pip install reports\npython -m reports", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			container := fmt.Sprintf("containers: [{name: main, image: tools, command: [bash, -c, %q]}]", c.script+"\n")
			expect(t, lint.HiddenExitCode, c.want, jobText("", container))
		})
	}

	const curl = `{name: call, image: tools, command: [curl, -sS, "http://search/reindex"]}`
	for _, c := range []struct{ name, pod, want string }{
		{"curl without a shell", "containers: [" + curl + "]", httpError},
		{"curl beside a sidecar", "initContainers: [{name: proxy, image: app, restartPolicy: Always}], containers: [" + curl + "]", httpError},
		{"a notification after an init container", "initContainers: [{name: charge, image: app}], containers: [" + curl + "]", ""},
		{"curl in an init container", "initContainers: [" + curl + "], " + app, ""},
	} {
		t.Run(c.name, func(t *testing.T) { expect(t, lint.HiddenExitCode, c.want, jobText("", c.pod)) })
	}
}
