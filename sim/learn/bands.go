package learn

import (
	"slices"
	"time"
)

// mostBands limits the number of run-time bands, to keep the generated YAML readable.
const mostBands = 8

// bands splits the runs, sorted from fastest to slowest, into bands that each get their own
// quantiles. With a single set of deciles, one slow outlier would spread a tenth of all runs
// between the usual time and the outlier. If a single set fits the data, there is one band.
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

// worstFit returns the best place to split: the band and run index at which the quantiles most
// misestimate the number of slower runs. The index is 0 if every error is within one standard
// error, the square root of the count.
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

// miscount returns how many runs the quantiles place on the wrong side of the gap before run i. It
// tolerates a difference of one second, the precision of the run times.
func (e *End) miscount(points []time.Duration, i int) int {
	from, to, runs := e.Times[i-1], e.Times[i], len(e.Times)
	if from == to {
		return 0
	}
	return max(0, i-faster(points, runs, from+time.Second), faster(points, runs, to-time.Second)-i)
}

// faster estimates from the quantile points how many of the runs take less than t.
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
