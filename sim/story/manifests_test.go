package story_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/story"
)

func TestAnotherManifestsRuleIsOnlyBorrowed(t *testing.T) {
	const template = "template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}"
	jobWith := func(meta string) string {
		return "apiVersion: batch/v1\nkind: Job\nmetadata: {" + meta + "}\nspec: {" + template + "}\n"
	}
	rule := func(fields string, minutes int) string {
		return fmt.Sprintf("---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{%s run: succeed after %dm}]\n", fields, minutes)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{
		"a":         jobWith("name: a") + rule("", 10),
		"a-names-b": jobWith("name: a") + rule("job: b,", 20),
		"own":       jobWith("name: b") + rule("", 30),
		"annotated": jobWith("name: b, annotations: {jobsim.dev/run-time: 50m}"),
		"bare":      jobWith("name: b"),
		"cron":      "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: c}\nspec: {schedule: '@yearly', jobTemplate: {spec: {" + template + "}}}\n" + rule("", 40),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(text), 0o600))
	}
	for commands, minutes := range map[string]time.Duration{
		"apply -f own.yaml; apply -f a.yaml":                                 30,
		"apply -f a.yaml; apply -f own.yaml":                                 30,
		"apply -f own.yaml -n prod; apply -f a.yaml":                         30,
		"apply -f annotated.yaml; apply -f a.yaml":                           50,
		"apply -f a.yaml; apply -f bare.yaml":                                10,
		"apply -f a.yaml; create job b --image=app":                          10,
		"apply -f own.yaml; apply -f a-names-b.yaml":                         20,
		"apply -f bare.yaml; do job/b succeed after 2m; apply -f a.yaml":     2,
		"do succeed after 2m; apply -f own.yaml":                             30,
		"apply -f cron.yaml; apply -f a.yaml; create job b --from=cronjob/c": 40,
	} {
		t.Run(commands, func(t *testing.T) {
			s := &story.Session{Dir: dir}
			for command := range strings.SplitSeq(commands+"; run 1h", "; ") {
				_, err := s.Do(t.Context(), command)
				require.NoError(t, err, command)
			}
			var times []time.Duration
			for _, j := range s.Cluster().Jobs("") {
				if j.Name == "b" {
					times = append(times, s.Cluster().Result(j.Namespace, j.Name).Duration/time.Minute)
				}
			}
			assert.Equal(t, []time.Duration{minutes}, times)
		})
	}
}
