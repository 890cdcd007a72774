package sweep

import "math"

// Odds is an estimated probability with its 95% confidence interval. All fields are rounded to
// six decimals.
type Odds struct {
	// P is the estimated probability: the fraction of runs in which the event occurred.
	P float64 `json:"p"`
	// Low and High are the ends of the 95% confidence interval for P (a Wilson score interval).
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

// z is the 97.5% quantile of the standard normal distribution, for a two-sided 95% confidence
// interval.
const z = 1.959963984540054

// NewOdds estimates the probability of an event from the number of times it occurred (hits) and
// the total number of runs. If runs is 0, the confidence interval is from 0 to 1.
//
// The confidence interval follows E. B. Wilson, "Probable inference, the law of succession, and
// statistical inference" (1927). Unlike the normal approximation, it stays between 0 and 1, and
// its width is not zero when hits is 0.
func NewOdds(hits, runs int64) Odds {
	if runs <= 0 {
		return Odds{High: 1}
	}
	// The conversions prevent fused multiply-add, which would make the last digit depend on the
	// processor.
	n := float64(runs)
	p := float64(min(max(0, hits), runs)) / n
	zz := float64(z * z)
	middle := p + float64(zz/float64(2*n))
	spread := float64(z * math.Sqrt(float64(p*(1-p)/n)+float64(zz/float64(4*n*n))))
	scale := 1 + float64(zz/n)
	return Odds{P: round(p), Low: round(max(0, (middle-spread)/scale)), High: round(min(1, (middle+spread)/scale))}
}

// round rounds p to six decimal places.
func round(p float64) float64 { return math.Round(float64(p*1e6)) / 1e6 }
