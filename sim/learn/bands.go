package learn

import (
	"slices"
	"time"
)

// mostBands limits how many groups the run times are split into, to keep the YAML readable.
const mostBands = 8

// bands splits the sorted run times into consecutive groups, called bands, that each get their own
// quantiles. Otherwise one slow outlier would stretch the top decile, and make a tenth of all
// simulated runs too slow. It returns a single band if one set of quantiles fits the data.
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

// worstFit returns where to split the groups of run times next: the group and the position in it at
// which the quantiles fit the data worst. at is 0 if every misfit is within one standard error,
// which is the square root of the number of slower runs.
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

// miscount measures how badly the quantiles in points fit between e.Times[i-1] and e.Times[i]. It
// returns the error in the estimated number of faster runs, allowing for the one-second precision
// of the run times.
func (e *End) miscount(points []time.Duration, i int) int {
	from, to, runs := e.Times[i-1], e.Times[i], len(e.Times)
	if from == to {
		return 0
	}
	return max(0, i-faster(points, runs, from+time.Second), faster(points, runs, to-time.Second)-i)
}

// faster estimates how many of the given number of runs take less than t, from the run-time
// quantiles in points.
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
