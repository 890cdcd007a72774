package clienttest

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/kubectl/pkg/cmd/apply"
	"k8s.io/kubectl/pkg/cmd/delete"
	"k8s.io/kubectl/pkg/cmd/describe"
	"k8s.io/kubectl/pkg/cmd/drain"
	"k8s.io/kubectl/pkg/cmd/explain"
	"k8s.io/kubectl/pkg/cmd/get"
	"k8s.io/kubectl/pkg/cmd/logs"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"
	"k8s.io/kubectl/pkg/cmd/wait"

	"github.com/jobsim/jobsim/sim"
)

// kubectl runs kubectl's own commands in this process.
type kubectl struct {
	t     *testing.T
	flags *genericclioptions.ConfigFlags
}

// fatal is the message with which kubectl would exit.
type fatal string

// try runs a command, and returns its standard output and standard error together.
func (k kubectl) try(line string) (output string, err error) {
	var out bytes.Buffer
	f, streams := cmdutil.NewFactory(k.flags), genericiooptions.IOStreams{Out: &out, ErrOut: &out}
	root := &cobra.Command{Use: "kubectl"}
	root.AddCommand(apply.NewCmdApply("kubectl", f, streams), get.NewCmdGet("kubectl", f, streams), describe.NewCmdDescribe("kubectl", f, streams),
		logs.NewCmdLogs(f, streams), wait.NewCmdWait(f, streams), delete.NewCmdDelete(f, streams), drain.NewCmdDrain(f, streams), drain.NewCmdUncordon(f, streams))
	root.AddCommand(explain.NewCmdExplain("kubectl", f, streams))
	root.SetArgs(strings.Fields(line))
	cmdutil.BehaviorOnFatal(func(message string, _ int) { panic(fatal(message)) })
	defer func() {
		p := recover()
		if message, ok := p.(fatal); ok {
			err = errors.New(string(message))
		} else if p != nil {
			panic(p)
		}
		output = out.String()
	}()
	return "", root.Execute()
}

// expect runs a command that must succeed, and matches its output against regular expressions.
func (k kubectl) expect(line string, patterns ...string) {
	k.t.Helper()
	output, err := k.try(line)
	require.NoError(k.t, err, "kubectl %s\n%s", line, output)
	for _, pattern := range patterns {
		assert.Regexp(k.t, pattern, output, "kubectl %s", line)
	}
}

func TestKubectlFollowsAJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newCluster(t, `fail after 5s saying "no database", succeed after 1m saying "3.14"`)
		defer k.Follow(sim.RealClock{})()
		kubectl := kubectl{t, configFlags(t, k)}

		kubectl.expect("apply -f testdata/job.yaml", "^job.batch/pi created\n$")
		kubectl.expect("apply -f testdata/job.yaml", "^job.batch/pi unchanged\n$")
		time.Sleep(30 * time.Second)
		kubectl.expect("get jobs", `NAME +STATUS +COMPLETIONS +DURATION +AGE\npi +Running +0/1 +30s +30s\n`)
		kubectl.expect("get pods -l job-name=pi", `pi-00001 +0/1 +Error`, `pi-00002 +1/1 +Running`)
		kubectl.expect("logs pi-00001", "^no database\n$")
		kubectl.expect("logs -f pi-00002", "^3.14\n$")
		kubectl.expect("wait --for=condition=Complete job/pi --timeout=5m", "^job.batch/pi condition met\n$")
		kubectl.expect("get job pi -o jsonpath={.status.failed},{.status.succeeded}", "^1,1$")
		kubectl.expect("describe job pi", `1 Succeeded / 1 Failed`, `SuccessfulCreate .* Created pod: pi-00002`, `Job completed`)
		kubectl.expect("describe pod pi-00001", `Exit Code: +1\n`, `Scheduled`)
		kubectl.expect("describe nodes", `Name: +`+sim.DefaultNode)
		kubectl.expect("delete -f testdata/job.yaml --cascade=foreground", `^job.batch "pi" deleted`)
		kubectl.expect("get all", "^No resources found")
	})
}

func TestKubectlExplains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kubectl := kubectl{t, configFlags(t, newCluster(t, "hang"))}
		kubectl.expect("explain cronjob.spec.concurrencyPolicy", "Forbid")
		kubectl.expect("explain job --recursive", `startTime\s+<Time>`, `limits\s+<map\[string\]Quantity>`)
	})
}

func TestKubectlDrainsANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newCluster(t, "hang")
		defer k.Follow(sim.RealClock{})()
		kubectl := kubectl{t, configFlags(t, k)}
		kubectl.expect("apply -f testdata/job.yaml")
		time.Sleep(time.Minute)
		kubectl.expect("drain node-1", "pod/pi-00001 evicted")
		time.Sleep(time.Minute)
		kubectl.expect("get pods", `pi-00002 +0/1 +Pending`)
		kubectl.expect("uncordon node-1")
		time.Sleep(time.Minute)
		kubectl.expect("get pods", `pi-00002 +1/1 +Running`)
	})
}

func TestKubectlApply(t *testing.T) {
	data, err := os.ReadFile("testdata/job.yaml")
	require.NoError(t, err)
	for _, line := range []string{"apply", "apply --server-side"} {
		t.Run(line, func(t *testing.T) {
			kubectl := kubectl{t, configFlags(t, newCluster(t, "hang"))}
			t.Chdir(t.TempDir())
			applyWith := func(from, to string) error {
				require.NoError(t, os.WriteFile("job.yaml", []byte(strings.Replace(string(data), from, to, 1)), 0o600))
				output, err := kubectl.try(line + " -f job.yaml")
				assert.NotContains(t, strings.ToLower(output), "warning")
				return err
			}
			assert.ErrorContains(t, applyWith("backoffLimit", "backofLimit"), "backofLimit")
			assert.ErrorContains(t, applyWith("Never", "Always"), "spec.template.spec.restartPolicy")
			require.NoError(t, applyWith("", ""))
			require.NoError(t, applyWith("backoffLimit: 4", "backoffLimit: 2"))
			assert.ErrorContains(t, applyWith("perl", "python"), "field is immutable")
			kubectl.expect("get job pi -o jsonpath={.spec.backoffLimit},{.metadata.generation}", "^2,2$")
		})
	}
}

func TestKubectlWithACustomResource(t *testing.T) {
	kubectl := kubectl{t, configFlags(t, newCluster(t, "succeed"))}
	kubectl.expect("wait --for=condition=Established crd/reports.example.com", "condition met")
	kubectl.expect("apply -f testdata/report.yaml", "^report.example.com/sales created\n$")
	kubectl.expect("get rep", `NAME +EVERY\nsales +1h\n`)
	kubectl.expect("describe report sales", `Every: +1h`)
	kubectl.expect("delete reports --all", `"sales" deleted`)
	_, err := kubectl.try("get report sales")
	assert.ErrorContains(t, err, `reports.example.com "sales" not found`)
}
