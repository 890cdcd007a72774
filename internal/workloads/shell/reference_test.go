package shell_test

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/host"
	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

func fromField(name, path string) pod.EnvVar {
	return pod.EnvVar{Name: name, ValueFrom: &pod.EnvVarSource{FieldRef: &pod.ObjectFieldSelector{FieldPath: path}}}
}

func TestReferencesInOutput(t *testing.T) {
	const index = "$(JOB_COMPLETION_INDEX)"
	declared := fromField("JOB_COMPLETION_INDEX", "metadata.annotations['batch.kubernetes.io/job-completion-index']")
	shard := pod.EnvVar{Name: "SHARD", Value: index}
	secret := pod.EnvVar{Name: "db.url", ValueFrom: &pod.EnvVarSource{SecretKeyRef: &pod.KeySelector{Name: "db", Key: "url"}}}
	withEnvFrom := func(c *pod.Container) *pod.Container {
		c.Extra = &pod.ExtraContainer{EnvFrom: []pod.EnvFromSource{{}}}
		return c
	}
	logIn := func(p shell.Pod, c *pod.Container) string {
		steps := shell.Parse(c)
		if steps == nil {
			return unknown
		}
		return strings.Join(p.Reveal(c, steps.Log(time.Time{})), "\n") + steps.Assumption()
	}
	for name, test := range map[string]struct {
		c    *pod.Container
		want string
	}{
		"the index":            {command("echo", index), "3"},
		"in a script":          {command("sh", "-uc", "echo a"+index+"b '"+index+"'"), "a3b 3"},
		"escaped":              {command("echo", "$"+index), index},
		"declared first":       {withEnv(command("echo", "$(SHARD)"), declared, shard), "3"},
		"declared later":       {withEnv(command("echo", "$(SHARD) "+index), shard, declared), index + " 3"},
		"added last":           {withEnvFrom(withEnv(command("echo", "$(SHARD)"), shard)), index},
		"overridden":           {withEnv(command("echo", index), pod.EnvVar{Name: "JOB_COMPLETION_INDEX", Value: "7"}), "7"},
		"the pod's name":       {withEnv(command("echo", "$(P)"), fromField("P", "metadata.name")), "j-3-x"},
		"the namespace":        {withEnv(command("echo", "$(N)"), fromField("N", "metadata.namespace")), "shop"},
		"the Job's name":       {withEnv(command("echo", "$(J)"), fromField("J", "metadata.labels['job-name']")), "j"},
		"another field":        {withEnv(command("echo", "$(IP)"), fromField("IP", "status.podIP")), "<value of IP>"},
		"a Secret":             {withEnv(command("echo", "$(db.url)"), secret), "<value of db.url>"},
		"envFrom":              {withEnvFrom(command("echo", "$(HOST) $(date)")), "<value of HOST> $(date)"},
		"no source":            {command("echo", "$(HOST)"), "$(HOST)"},
		"in an assumption":     {command("tail", "-f", index), "assuming that " + index + " exists (without a file, tail exits with 1)"},
		"decides the run time": {command("sleep", index), unknown},
		"decides the exit":     {command("sh", "-c", "exit "+index), unknown},
	} {
		t.Run(name, func(t *testing.T) {
			p := shell.Pod{Namespace: "shop", Name: "j-3-x", Job: "j", Index: 3}
			assert.Equal(t, test.want, logIn(p, test.c))
		})
	}
	assert.Equal(t, index, logIn(shell.Pod{Index: -1}, command("echo", index)), "a pod without an index")
}

func TestScriptWithTheIndexIgnoresSIGTERMAsPID1(t *testing.T) {
	response, ok := shell.Respond(command("sh", "-c", "echo $(JOB_COMPLETION_INDEX); sleep 60"), true, time.Time{}, time.Second)
	assert.True(t, ok && response.Ignore)
}

// logAtIndex returns the lines that a command prints in the pod with that index, separated by "|".
func logAtIndex(index int, c *pod.Container) string {
	return shell.Pod{Index: index}.Reveal(c, []string{output(c)})[0]
}

func TestIndexAsAShellVariable(t *testing.T) {
	const (
		name   = "JOB_COMPLETION_INDEX"
		index  = "$" + name
		braced = "${" + name + "}"
	)
	sh := func(script string) *pod.Container { return command("sh", "-c", script) }
	declared := fromField(name, "metadata.labels['batch.kubernetes.io/job-completion-index']")
	for title, test := range map[string]struct {
		c    *pod.Container
		want string
	}{
		"plain":               {sh("echo " + name + "=" + index), name + "=3"},
		"braces and quotes":   {sh(`echo "a` + braced + `b"`), "a3b"},
		"single quotes":       {sh("echo '" + index + "'"), index},
		"no shell":            {command("echo", index), index},
		"a longer name":       {sh("echo " + index + "_2"), index + "_2"},
		"an EXIT trap":        {sh("trap 'echo " + index + "' EXIT"), "3"},
		"declared":            {withEnv(sh("echo "+index), declared), "3"},
		"overridden":          {withEnv(sh("echo "+braced), pod.EnvVar{Name: name, Value: "7"}), braced},
		"after a program":     {sh("./work " + index + " " + braced + "; echo " + index + "; exit 1"), "3"},
		"after an assignment": {sh("echo " + index + "; " + name + "=7; echo " + index + "; exit 1"), "3|" + index},
		"after a file":        {sh(". ./env; echo " + index + "; exit 1"), index},
		"as a run time":       {sh("sleep " + index), unknown},
		"as an exit code":     {sh("exit " + index), unknown},
	} {
		t.Run(title, func(t *testing.T) {
			assert.Equal(t, test.want, logAtIndex(3, test.c))
			assert.NotContains(t, logAtIndex(-1, test.c), "_jobsim_", "a pod without an index")
		})
	}
}

func TestIndexIsLoggedAsByARealShell(t *testing.T) {
	if host.IsWindows {
		t.Skip("needs a Unix shell")
	}
	pieces := []string{`$N.`, `${N}`, `"$N"`, `"a ${N}b"`, `'$N'`, `"'$N'"`, `'"${N}"'`, `\$N`, `"\$N"`, `N=`, ` `, `; echo `}
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		script := "echo "
		for range 6 {
			script += strings.ReplaceAll(pieces[random.IntN(len(pieces))], "N", "JOB_COMPLETION_INDEX")
		}
		native := exec.Command("sh", "-c", script)
		native.Env = []string{"JOB_COMPLETION_INDEX=12"}
		want, err := native.Output()
		require.NoError(t, err, script)
		got := logAtIndex(12, command("sh", "-c", script))
		assert.Equal(t, string(want), strings.ReplaceAll(got, "|", "\n")+"\n", script)
	}
}

func TestTermTrapLogsTheIndex(t *testing.T) {
	c := command("sh", "-c", "echo $(JOB_COMPLETION_INDEX); trap 'echo $JOB_COMPLETION_INDEX; exit' TERM; sleep 60 & wait")
	response, _ := shell.Respond(c, true, time.Time{}, time.Second)
	assert.Equal(t, []string{"3"}, shell.Pod{Index: 3}.Reveal(c, response.Log))
}
