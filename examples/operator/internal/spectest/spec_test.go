// Package spectest tests the searches of package simtest in real Ginkgo specs. It is not an example. It is here
// because this is the only module that may depend on Ginkgo.
package spectest

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"mvdan.cc/sh/v3/shell"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// childVariable is set in the processes that run the specs, most of which fail.
const childVariable = "SPECTEST_CHILD"

var (
	sturdy  = job.New("pay", "pay:1")
	fragile = sturdy.WithBackoffLimit(0)
	work    = workload.MustParseRun("succeed after 2m")
)

func TestSpecs(t *testing.T) {
	if os.Getenv(childVariable) == "" {
		t.Skip("the other tests run the specs in a child process")
	}
	gomega.RegisterFailHandler(ginkgo.Fail)
	ginkgo.RunSpecs(t, "Jobs")
}

func completes(_ testing.TB, r sim.Result) { gomega.Expect(r.Status).To(gomega.Equal(job.Complete)) }

func completesInCase(t testing.TB, trial *explore.Trial) {
	c := simtest.Run(t, simtest.New(t, trial.Config(sim.Config{Workload: work}), fragile))
	gomega.Expect(c.Result("default", "pay").Status).To(gomega.Equal(job.Complete), "asserted in %s.", trial.Case())
}

// oldT imitates Ginkgo 2.22, where GinkgoTB().Context panics and a name may have extra spaces.
type oldT struct{ ginkgo.FullGinkgoTInterface }

func (oldT) Context() context.Context { panic("no Context") }

func (t oldT) Name() string { return strings.Replace(t.FullGinkgoTInterface.Name(), " ", "  ", 1) }

var _ = ginkgo.Describe("Pay's Job (batch/v1)", func() {
	ginkgo.It("is sturdy", func() { simtest.Explore(ginkgo.GinkgoTB(), sturdy, work, completes) })
	ginkgo.It("uses Expect", func() { simtest.Explore(ginkgo.GinkgoTB(), fragile, work, completes) })
	ginkgo.It("uses Expect in Search", func() { simtest.Search(ginkgo.GinkgoTB(), explore.Search{}, completesInCase) })
	ginkgo.It("has workers", func() { simtest.Search(ginkgo.GinkgoTB(), explore.Search{Workers: 2}, completesInCase) })
	ginkgo.It("uses NewWithT", func() {
		simtest.Explore(ginkgo.GinkgoTB(), fragile, work, func(t testing.TB, r sim.Result) {
			gomega.NewWithT(t).Expect(r.Status).To(gomega.Equal(job.Complete))
		})
	})
	ginkgo.It("has a name\nof two lines", func() { simtest.Explore(ginkgo.GinkgoTB(), fragile, work, completes) })
	ginkgo.It("uses an old Ginkgo", func() {
		old := &ginkgo.GinkgoTBWrapper{GinkgoT: oldT{ginkgo.GinkgoT()}}
		simtest.RunJob(old, sturdy, work)
		simtest.Explore(old, fragile, work, completes)
	})
	ginkgo.It("fails once", func() {
		calls := 0
		simtest.Explore(ginkgo.GinkgoTB(), sturdy, work, func(t testing.TB, _ sim.Result) {
			calls++
			assert.NotEqual(t, 1, calls, "the first call")
		})
	})
})

// run runs a command in which the specs are enabled, and returns its output.
func run(t *testing.T, args ...string) (string, error) {
	require.Empty(t, os.Getenv(childVariable), "a replay must not run the tests beside the suite")
	child := exec.CommandContext(t.Context(), args[0], args[1:]...)
	child.Env = append(os.Environ(), childVariable+"=1", "GINKGO_NO_COLOR=true")
	output, err := child.CombinedOutput()
	return string(output), err
}

func runSpec(t *testing.T, name string) (string, error) {
	return run(t, os.Args[0], "-test.run=^TestSpecs$", "-ginkgo.v", "-ginkgo.focus="+name+"$")
}

func TestAFailingSpecCanBeReplayed(t *testing.T) {
	for spec, assertion := range map[string]string{
		"uses Expect":           "to equal",
		"of two lines":          "to equal",
		"uses an old Ginkgo":    "to equal",
		"uses NewWithT":         "to equal",
		"uses Expect in Search": "asserted in fail@1s.",
	} {
		t.Run(spec, func(t *testing.T) {
			output, err := runSpec(t, spec)
			require.Error(t, err, output)
			assert.Contains(t, output, "The smallest is fail@1s.")

			command := regexp.MustCompile(`Replay it with: (.*)`).FindStringSubmatch(output)
			require.NotNil(t, command, output)
			args, err := shell.Fields(command[1], nil)
			require.NoError(t, err)
			replayed, err := run(t, args...)
			require.Error(t, err, replayed)
			assert.Contains(t, replayed, "Case fail@1s fails.")

			for _, text := range []string{output, replayed} {
				assert.Contains(t, text, "Ran 1 of ")
				assert.Contains(t, text, "BackoffLimitExceeded")
				assert.Contains(t, text, assertion)
				assert.NotRegexp(t, "another case|Panicked", text)
				assert.Equal(t, 1, strings.Count(text, "--- FAIL"), text)
			}
		})
	}
}

func TestVerdictsOfSpecs(t *testing.T) {
	for _, test := range []struct {
		spec  string
		fails bool
		want  string
	}{
		{"is sturdy", false, "none failed"},
		{"has workers", true, "may come from another case"},
		{"fails once", true, "the first call"},
	} {
		output, err := runSpec(t, test.spec)
		assert.Equal(t, test.fails, err != nil, output)
		assert.Contains(t, output, test.want)
	}
}
