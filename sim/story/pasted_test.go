package story_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/story"
)

func TestPasted(t *testing.T) {
	for _, test := range []struct {
		text, command, comment string
		more                   bool
	}{
		{text: "  $ kubectl get pods", command: "kubectl get pods"},
		{text: "$"},
		{text: "$ # it's prose \\", comment: "# it's prose \\"},
		{text: "delete jobs a # delete the job", command: "delete jobs a", comment: "# delete the job"},
		{text: `x a#b '# c' "d # e" \# \ #`, command: `x a#b '# c' "d # e" \# \ #`},
		{text: "get \\", more: true},
		{text: "get \\ ", more: true},
		{text: "get \\\n  pods \\", more: true},
		{text: "get \\\n  pods \\ \n  -A # all", command: "get pods -A", comment: "# all"},
		{text: "get pods \\\n", command: "get pods"},
		{text: "get po\\\nds", command: "get pods"},
		{text: "x \"a \\\n b\"", command: `x "a  b"`},
		{text: `x a\\`, command: `x a\\`},
		{text: `x 'a\`, command: `x 'a\`},
	} {
		command, comment, more := story.Pasted(test.text)
		assert.Equal(t, []any{test.command, test.comment, test.more}, []any{command, comment, more}, test.text)
	}
}

// In a story file, # and \ are ordinary characters of a command.
func TestStoriesAreNotReadAsPasted(t *testing.T) {
	result, err := play(t, "x.story", `do succeed saying "a #1\nb\\"
job pi
run
logs job/pi | grep #1
----
a #1

logs job/pi | grep b\
----
b\

get job pi # -o name
----
job.batch/pi
Error from server (NotFound): jobs.batch "#" not found

delete -h
----
Usage: kubectl delete, with these flags simulated: --namespace (-n)
`)
	require.NoError(t, err)
	assert.Empty(t, result.Failures)
	assert.Equal(t, []string{"x.story:12: kubectl gets # as an argument: in a story, put a comment on its own line"}, result.Warnings)
}

func TestPipes(t *testing.T) {
	var s story.Session
	do := func(command string) string {
		answer, err := s.Do(t.Context(), command)
		require.NoError(t, err, command)
		require.NoError(t, answer.Refused, command)
		return strings.Join(strings.Fields(answer.Text), " ")
	}
	do(`do succeed saying "a1\nb\nc\nd|\nA2\na3\ne.\nf\ng\nh\ni"`)
	do("job pi")
	do("run")
	for filter, want := range map[string]string{
		"grep a":                 "a1 a3",
		"grep .":                 "e.",
		"grep '|' | wc -l":       "1",
		"grep -e b -e '|'":       "b d|",
		"grep -i a | grep -v 1":  "A2 a3",
		"grep -E '^(b|c)$'":      "b c",
		"grep -A 1 a":            "a1 b -- a3 e.",
		"grep -iA1 a":            "a1 b -- A2 a3 e.",
		"grep c -B 5":            "a1 b c",
		"grep -C1 -e b -e A":     "a1 b c d| A2 a3",
		"grep -ic a":             "3",
		"wc -l":                  "11",
		"grep nothing | wc -l":   "0",
		"head":                   "a1 b c d| A2 a3 e. f g h",
		"head -2":                "a1 b",
		"head -n 3 | tail -n1":   "c",
		"tail -n +10":            "h i",
		"tail -n 99 | head -n 0": "",
	} {
		assert.Equal(t, want, do("logs job/pi | "+filter), filter)
	}
}
