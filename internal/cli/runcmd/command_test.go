package runcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestRunFollowsTheCommandAsTheKubeletDoes(t *testing.T) {
	const manifest = `{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {completionMode: Indexed, completions: 2, backoffLimit: 0,
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: "app:1", %s}]}}}}`
	const (
		declared = `{name: JOB_COMPLETION_INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['batch.kubernetes.io/job-completion-index']"}}}`
		shard    = `{name: SHARD, value: "$(JOB_COMPLETION_INDEX)"}`
		echo     = `], command: [echo, "shard $(SHARD)"]`
		glued    = `command: [/bin/sh], args: ["-c ./export; ./upload"]`
	)
	for name, test := range map[string]struct{ container, flags, want string }{
		"index in the command":  {container: `command: [echo, "shard $(JOB_COMPLETION_INDEX)"]`, want: "(?s)shard 0\n.*shard 1\n"},
		"index in a script":     {container: `command: [sh, -c, "echo part $JOB_COMPLETION_INDEX ${JOB_COMPLETION_INDEX}"]`, want: "(?s)part 0 0\n.*part 1 1\n"},
		"index declared":        {container: "env: [" + declared + ", " + shard + echo, want: "(?s)shard 0\n.*shard 1\n"},
		"index in env":          {container: "env: [" + shard + echo, want: `(?s)(shard \$\(JOB_COMPLETION_INDEX\)\n.*){2}`},
		"glued flag":            {container: glued, want: "Job a failed"},
		"glued flag, with --do": {container: glued, flags: "--do succeed", want: "Job a completed"},
		"joined flags":          {container: `command: [/bin/sh], args: [-ec, "./export; ./upload"]`, want: "Job a completed"},
	} {
		t.Run(name, func(t *testing.T) {
			flags := strings.Fields("--show logs,result " + test.flags)
			_, stdout, stderr := clitest.RunProgram(t, flags, fmt.Sprintf(manifest, test.container))
			assert.Regexp(t, test.want, stdout, stderr)
		})
	}
}
