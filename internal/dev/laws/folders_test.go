package laws

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/story"
)

// folderTime is how long the Jobs of a folder run.
const folderTime = 2 * time.Hour

// drawDescribed returns a stored Job whose own rules or annotation describe all of its containers.
func drawDescribed(seed uint64) ordinary.Job {
	j := ordinary.DrawStored(seed)
	if j.Storage == ordinary.InAnnotation {
		j.Containers = slices.DeleteFunc(j.Containers, func(c ordinary.Container) bool { return c.Kind != ordinary.Regular })
	}
	for i, c := range j.Containers {
		switch {
		case c.Own != nil:
		case c.Kind == ordinary.Init:
			j.Containers[i].Own = &ordinary.Run{Work: 3 * time.Minute}
		case c.Kind == ordinary.Sidecar:
			j.Containers[i].Own = &ordinary.Run{Work: 24 * time.Hour}
		}
	}
	return j
}

// folderAround returns the files of j under the given stem, and of two other Jobs under the stems b and d.
func folderAround(j ordinary.Job, stem string, seed uint64) map[string]string {
	files := j.Files(stem)
	for i, name := range []string{"b", "d"} {
		other := ordinary.DrawStored(seed + uint64(i) + 1)
		other.Name = name
		maps.Copy(files, other.Files(name))
	}
	return files
}

// stems puts a manifest before, between and after the others of folderAround.
var stems = []string{"a", "c", "e"}

func TestAJobEndsTheSameAloneAndInAFolder(t *testing.T) {
	run := func(files map[string]string) string {
		clitest.InRepository(t, files)
		in, err := load.Files(".")
		require.NoError(t, err, files)
		prepared, err := in.Prepare(load.Options{})
		require.NoError(t, err, files)
		c := newCluster(t, prepared.Config)
		require.NoError(t, c.Create(prepared.Objects...), files)
		require.NoError(t, c.RunFor(folderTime), files)
		return figures(c.Result("", "job"))
	}
	for seed, j := range drawn(100, drawDescribed) {
		want := run(j.Files("job"))
		for _, stem := range stems {
			files := folderAround(j, stem, seed)
			require.Equal(t, want, run(files), "seed %d:\n%v", seed, files)
		}
	}
}

// An ending is the part of a result on which all entry points must agree.
type ending struct {
	Name    string
	Status  job.ConditionType
	Reason  string
	Seconds float64 `json:"duration"`
}

func endingIn(c *sim.Cluster) ending {
	r := c.Result("", "job")
	return ending{Name: r.Name, Status: r.Status, Reason: r.Reason, Seconds: r.Duration.Seconds()}
}

// endingOfRun calls jobsim run on the working directory.
func endingOfRun(t *testing.T, flags ...string) ending {
	_, stdout, stderr := clitest.Invoke(append([]string{"run", ".", "-o", "json"}, flags...)...)
	var saved struct{ Results []ending }
	require.NoError(t, json.Unmarshal([]byte(stdout), &saved), stderr)
	i := slices.IndexFunc(saved.Results, func(e ending) bool { return e.Name == "job" })
	require.GreaterOrEqual(t, i, 0, stderr)
	return saved.Results[i]
}

// whatif chooses its own seed for a random workload, and stops a Job that does not end at its own
// time. So the Jobs have no chance, and they finish.
func TestEveryEntryPointGivesAJobInAFolderTheSameEnd(t *testing.T) {
	compared := 0
	for seed, j := range drawn(60, drawDescribed) {
		withoutChance(&j)
		stem := stems[seed%3]
		files := folderAround(j, stem, seed)
		clitest.InRepository(t, files)
		want := endingOfRun(t, "--until", folderTime.String())
		if want.Status == sim.JobRunning {
			continue
		}
		compared++

		session := new(story.Session)
		for _, name := range slices.Sorted(slices.Values([]string{stem, "b", "d"})) {
			_, err := session.Do(t.Context(), "apply -f "+name+".yaml")
			require.NoError(t, err, files)
		}
		loaded := simtest.Load(t, ".")
		require.NoError(t, session.Cluster().RunFor(folderTime), files)
		require.NoError(t, loaded.RunFor(folderTime), files)
		for entry, got := range map[string]ending{
			"a story":      endingIn(session.Cluster()),
			"simtest.Load": endingIn(loaded),
			"whatif":       endingOfRun(t, "--job", "job", "--case", "none"),
		} {
			require.Equal(t, want, got, "seed %d, %s:\n%v", seed, entry, files)
		}
	}
	assert.Greater(t, compared, 40)
}
