package legible

import (
	"math"
	"strconv"
)

// Probability formats a probability as a percentage, or returns "-" if p is nil. It shows two
// decimals, or as many as the distance from 0% or 100% needs for two digits. It rounds down.
func Probability(p *float64) string {
	if p == nil {
		return "-"
	}
	const whole = 1e12
	parts := math.Round(*p * whole)
	decimals := 2
	for rare := min(parts, whole-parts); rare > 0 && decimals < 10 && rare < math.Pow10(11-decimals); {
		decimals++
	}
	return strconv.FormatFloat(math.Floor(parts/math.Pow10(10-decimals))/math.Pow10(decimals), 'f', -1, 64) + "%"
}
