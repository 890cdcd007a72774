package shell_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
)

func TestIgnoredHTTPErrorsInScripts(t *testing.T) {
	const (
		fail        = "add --fail to curl; a retry then repeats the request"
		failAndExit = `add --fail to curl, and "|| exit" at the end of its command line; a retry then repeats the request`
	)
	for script, want := range map[string]string{
		"curl http://a": fail,
		`/usr/bin/curl -H "Authorization: $(cat /token)" $URL`: fail,
		`[ -n "$URL" ] || exit 1; sleep 5; curl $URL`:          fail,
		"curl -X POST http://a || exit 1":                      fail,
		"curl http://a && echo done":                           fail,
		"curl http://a || exit; echo done":                     fail,
		"set -eu; curl http://a; echo done":                    fail,
		"curl http://a; echo done":                             failAndExit,
		"set -e; curl http://a && echo sent; date":             failAndExit,

		"echo curl":                                   "",
		"wget http://a":                               "",
		"work; curl http://chat":                      "",
		"curl -o f http://a; work f":                  "",
		"curl http://a; curl http://chat":             "", // a failure of the second must not repeat the first
		"curl http://a | grep ok":                     "",
		"curl -o f http://a; grep ok f || exit; date": "",
		"curl http://a || true":                       "",
		"curl http://a || exit 0":                     "",
		"curl http://a && exit 1":                     "",
		"curl http://a; sleep infinity":               "",
		"curl http://a &":                             "",
		"! curl http://a":                             "",
		"until curl http://a; do sleep 1; done":       "",
		"[ -f failed ] && curl http://chat":           "",
		"code=$(curl -w '%{http_code}' http://a)":     "",
	} {
		fault := shell.IgnoredHTTPError(command("sh", "-c", script))
		if want == "" {
			assert.Zero(t, fault, script)
		} else {
			assert.Contains(t, fault.Problem, want, script)
			assert.Equal(t, 2, fault.Word, script)
		}
	}
	assert.Contains(t, shell.IgnoredHTTPError(command("sh", "-ec", "curl http://a; date")).Problem, fail)
}

func TestArgumentsOfCurl(t *testing.T) {
	for arguments, isReported := range map[string]bool{
		"-sS": true, "-X POST": true, "-F a=b": true, "--retry 3": true, "-d @file": true, "--form a=b": true, "$URL": true,

		"-f": false, "-sSfL": false, "-4f": false, "--fail": false, "--fail-with-body": false, "-K rc": false, "--config rc": false,
		"-V": false, "--version": false, "--help": false, "-XDELETE": false, "$CURL_OPTS": false, "${options}": false,
		"$(ARGS)": false, "$FLAGS": false, "$@": false, "ftp://a": false, "sftp://a": false, "smtps://a": false,
		"telnet://a": false, "file:///a": false,
	} {
		line := "curl " + arguments + " host/path"
		assert.Equal(t, isReported, shell.IgnoredHTTPError(command(strings.Fields(line)...)).Problem != "", line)
		assert.Equal(t, isReported, shell.IgnoredHTTPError(command("sh", "-c", line)).Problem != "", line)
	}
	assert.Equal(t, 2, shell.IgnoredHTTPError(command("tini", "--", "/usr/bin/curl", "http://a")).Word)
	assert.Zero(t, shell.IgnoredHTTPError(command()))
	assert.Zero(t, shell.IgnoredHTTPError(command("retry", "curl", "http://a")))
}
