package learn

import (
	"slices"
	"time"
)

// mostBands keeps a document readable.
const mostBands = 8

// bands cuts the runs of an end, from the fastest to the slowest, into parts that are each
// written with quantiles of their own. Deciles alone would spread a tenth of all runs between
// the usual time and that of one slow run. Where they fit there is one band.
func (e *End) bands() []End {
	list := []End{*e}
	for len(list) < mostBands {
		band, at := worstFit(list)
		if at == 0 {
			break
		}
		fast, slow := list[band], list[band]
		fast.Times, slow.Times = fast.Times[:at], slow.Times[at:]
		list = slices.Replace(list, band, band+1, fast, slow)
	}
	return list
}

// worstFit returns the band, and the run in it, before which the quantiles are most wrong about
// how many runs are slower. That is run 0 if they are within a standard error everywhere: the
// square root of the count.
func worstFit(bands []End) (band, at int) {
	worst, slower := 1.0, 0
	for b, e := range slices.Backward(bands) {
		points := e.Quantiles()
		for i := len(e.Times) - 1; i > 0; i-- {
			off := float64(e.miscount(points, i))
			if score := off * off / (float64(slower+len(e.Times)-i) + off); score > worst {
				worst, band, at = score, b, i
			}
		}
		slower += len(e.Times)
	}
	return band, at
}

// miscount is how many runs the quantiles put on the wrong side of the gap before run i. Run
// times are true to a second, so that a second is no error.
func (e *End) miscount(points []time.Duration, i int) int {
	from, to, runs := e.Times[i-1], e.Times[i], len(e.Times)
	if from == to {
		return 0
	}
	return max(0, i-faster(points, runs, from+time.Second), faster(points, runs, to-time.Second)-i)
}

// faster is how many of so many runs take less than t, by their quantiles.
func faster(points []time.Duration, runs int, t time.Duration) int {
	i, _ := slices.BinarySearch(points, t)
	switch i {
	case 0:
		return 0
	case len(points):
		return runs
	}
	pieces := float64(i-1) + float64(t-points[i-1])/float64(points[i]-points[i-1])
	return int(pieces * float64(runs) / float64(len(points)-1))
}
