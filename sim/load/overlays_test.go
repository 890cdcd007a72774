package load_test

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/input/overlay"
	"github.com/jobsim/jobsim/internal/input/sources"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
)

func TestOverlayOnAnotherDriveIsNotChecked(t *testing.T) {
	job, err := os.ReadFile("../../examples/manifests/job-oneshot.yaml")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("job.yaml", job, 0o600))
	require.NoError(t, os.WriteFile("kustomization.yaml", []byte("resources: [job.yaml]"), 0o600))
	for _, isOnOtherDrive := range []bool{true, false} {
		l := load.Loader{Lint: true}
		hidden.Set(&l, sources.Supplier{RenderOverlays: func(files []string) (*overlay.Set, error) {
			set := overlay.Find(files, nil)
			set.Overlays[0].Obstacle = "something is in the way"
			set.Overlays[0].IsOnOtherDrive = isOnOtherDrive
			return set, nil
		}})
		in, err := l.Files(".")
		require.NoError(t, err)
		assert.Equal(t, isOnOtherDrive, slices.ContainsFunc(in.Skipped, func(s manifest.Skip) bool { return s.JobLine > 0 }))
	}
}
