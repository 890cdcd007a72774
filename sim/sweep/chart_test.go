package sweep_test

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// image is a parsed chart.
type image struct {
	ViewBox string  `xml:"viewBox,attr"`
	Texts   []label `xml:"text"`
	Legend  []label `xml:"g>text"`
	Dots    []struct {
		X float64 `xml:"cx,attr"`
		Y float64 `xml:"cy,attr"`
	} `xml:"circle"`
}

type label struct {
	X      float64 `xml:"x,attr"`
	Y      float64 `xml:"y,attr"`
	Anchor string  `xml:"text-anchor,attr"`
	Text   string  `xml:",chardata"`
}

// edges returns the label's left and right edge in a wide font.
func (l label) edges() (left, right float64) {
	width := 7.7 * float64(len(l.Text))
	left = l.X - map[string]float64{"middle": width / 2, "end": width}[l.Anchor]
	return left, left + width
}

// chartOf draws a sweep, and checks that each text lies within the image and covers no other text.
func chartOf(t *testing.T, vary ...string) image {
	t.Helper()
	s := sweep.Sweep{Scenario: flaky(1, 0.5), Runs: 5}
	if strings.HasPrefix(vary[0], "checkpoint") {
		s.Scenario.Config.Workload = workload.Checkpoint(time.Second, s.Scenario.Config.Workload)
	}
	for _, text := range vary {
		s.Axes = append(s.Axes, axis(t, text))
	}
	r, err := s.Run(t.Context())
	require.NoError(t, err)
	var svg strings.Builder
	require.NoError(t, r.WriteSVG(&svg))
	var im image
	require.NoError(t, xml.Unmarshal([]byte(svg.String()), &im))

	var x, y, width, height float64
	_, err = fmt.Sscan(im.ViewBox, &x, &y, &width, &height)
	require.NoError(t, err)
	texts := slices.Concat(im.Texts, im.Legend)
	for i, a := range texts {
		left, right := a.edges()
		assert.True(t, x <= left && right <= x+width && a.Y+3 <= height, "%q is clipped", a.Text)
		for _, b := range texts[:i] {
			otherLeft, otherRight := b.edges()
			assert.False(t, left < otherRight && otherLeft < right && max(a.Y-b.Y, b.Y-a.Y) < 12, "%q covers %q", a.Text, b.Text)
		}
	}
	return im
}

// row returns the texts with the given baseline.
func (im image) row(y float64) []string {
	var texts []string
	for _, l := range im.Texts {
		if l.Y == y {
			texts = append(texts, l.Text)
		}
	}
	return texts
}

// These are the baselines of the x-axis' labels and of its title.
const labelsY, titleY = 568, 588

func TestChartAxis(t *testing.T) {
	const names = " (in the given order, not to scale)"
	long := strings.Repeat("x", 60)
	for _, test := range []struct {
		vary, labels, note string
		at                 []float64 // the positions of the points, from 0 to 1
		key                []string
	}{
		{vary: "backoffLimit=3", labels: "3", at: []float64{.5}},
		{vary: "backoffLimit=0..10", labels: "0 1 2 3 4 5 6 7 8 9 10", at: []float64{0, .1, .2, .3, .4, .5, .6, .7, .8, .9, 1}},
		{vary: "backoffLimit=0,1,2,4,6", labels: "0 1 2 4 6", at: []float64{0, 1. / 6, 2. / 6, 4. / 6, 1}},
		{vary: "backoffLimit=6,0,2,10", labels: "0 2 6 10", at: []float64{0, .2, .6, 1}},
		{vary: "backoffLimit=0..20", labels: "0 2 4 6 8 10 12 14 16 18 20"},
		{vary: "deadline=100000..1200000/100000", labels: "100000 300000 500000 700000 900000 1100000"},
		{vary: "deadline=30,60,120,300,3600", labels: "30 60 120 300 3600", note: " (not to scale)", at: []float64{0, .25, .5, .75, 1}},
		{vary: "failure=10%,20%,90%", labels: "10% 20% 90%", at: []float64{0, .125, 1}},
		{vary: "failure=1/2,0,100%", labels: "0 1/2 100%", at: []float64{0, .5, 1}},
		{vary: "failure=0.5,50%", labels: "0.5 50%", note: " (not to scale)", at: []float64{0, 1}},
		{vary: "checkpoint=1h,0,15m", labels: "0 15m 1h", at: []float64{0, .25, 1}},
		{vary: "podReplacementPolicy=Failed,TerminatingOrFailed", labels: "Failed TerminatingOrFailed", note: names, at: []float64{0, 1}},
		{vary: "metadata.labels.a=8Gi,1Gi,2Gi", labels: "8Gi 1Gi 2Gi", note: names, at: []float64{0, .5, 1}},
		{vary: "metadata.labels.a=1,NaN", labels: "1 NaN", note: names, at: []float64{0, 1}},
		{vary: "metadata.labels.a=" + long + ",b", labels: long + " b", note: names},
		{vary: "metadata.labels.a=a," + long + "1," + long + "2", labels: "#1 #2 #3", note: names, key: []string{"#1: a", "#2: " + long + "1", "#3: " + long + "2"}},
	} {
		t.Run(test.vary, func(t *testing.T) {
			im := chartOf(t, test.vary)
			assert.Equal(t, strings.Fields(test.labels), im.row(labelsY))
			assert.Equal(t, []string{axis(t, test.vary).Field + test.note}, im.row(titleY))
			for i, at := range test.at { // the first dots are the curve of the odds, in the order of its line
				assert.InDelta(t, 80+640*at, im.Dots[i].X, 0.1, "point %d", i)
			}
			var key []string
			for _, l := range im.Legend {
				key = append(key, l.Text)
			}
			assert.Equal(t, test.key, key)
		})
	}
}

func TestSortedPointsKeepTheirResults(t *testing.T) {
	assert.Equal(t, chartOf(t, "failure=0,0.5,1", "backoffLimit=0,2"), chartOf(t, "failure=1,0,0.5", "backoffLimit=0,2"))
}

func TestLegendIsBelowThePanels(t *testing.T) {
	im := chartOf(t, "failure=0.1,0.5,0.9", "backoffLimit=0..6/2")
	require.Len(t, im.Legend, 4)
	for i, l := range im.Legend {
		assert.Equal(t, fmt.Sprint("backoffLimit=", 2*i), l.Text)
		assert.Greater(t, l.Y, float64(titleY+12))
	}
}
