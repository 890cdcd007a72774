package timeline_test

import (
	"bytes"
	"io"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
)

// Long pod names are shortened in the middle, because the pods of a Job differ only in their suffix.
func TestLongNamesStayDifferent(t *testing.T) {
	j := job.New("nightly-warehouse-backup", "busybox")
	j.Spec.Completions, j.Spec.Parallelism = new(int32(4)), new(int32(4))
	c := simtest.New(t, sim.Config{}, j)
	r := timeline.Record(c)
	require.NoError(t, c.Run())
	for name, test := range map[string]struct {
		write func(*timeline.Picture, io.Writer) error
		lane  string
	}{
		"text": {func(p *timeline.Picture, w io.Writer) error { return p.WriteText(w, timeline.TextOptions{Width: 80}) }, `(?m)^nightly.*….*-(\w{5}) `},
		"svg":  {func(p *timeline.Picture, w io.Writer) error { return p.WriteSVG(w, timeline.SVGOptions{Width: 480}) }, `class="name">nightly.*….*-(\w{5})<`},
		"html": {(*timeline.Picture).WriteHTML, `<span>[\w-]+-(\w{5})</span></div>`},
	} {
		var b bytes.Buffer
		require.NoError(t, test.write(r.Picture(), &b))
		ends := map[string]bool{}
		for _, lane := range regexp.MustCompile(test.lane).FindAllStringSubmatch(b.String(), -1) {
			ends[lane[1]] = true
		}
		assert.Len(t, ends, 4, name)
	}
}
