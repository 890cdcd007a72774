package learn

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRetriesGetTheirOwnRate(t *testing.T) {
	for name, c := range map[string]struct {
		attempts              []Attempt
		unnumbered, stretches int
	}{
		"two failed retries":    {attempts: []Attempt{{1, 100, 1}, {2, 1, 1}, {3, 1, 1}}, stretches: 2},
		"one failed retry":      {attempts: []Attempt{{1, 100, 1}, {2, 1, 1}}, stretches: 1},
		"most retries succeed":  {attempts: []Attempt{{1, 500, 8}, {2, 8, 3}, {3, 3, 0}}, stretches: 2},
		"slightly worse":        {attempts: []Attempt{{1, 100, 8}, {2, 8, 2}, {3, 2, 0}}, stretches: 1},
		"few runs are numbered": {attempts: []Attempt{{1, 100, 1}, {2, 1, 1}, {3, 1, 1}}, unnumbered: 200, stretches: 1},
	} {
		assert.Len(t, stretches(c.attempts, total(c.attempts).Runs+c.unnumbered), c.stretches, name)
	}
}

func TestIndependentRetriesAreRarelySeparated(t *testing.T) {
	for _, rate := range []float64{0.01, 0.05, 0.1, 0.2, 0.3, 0.5, 0.7, 0.9} {
		r := rand.New(rand.NewPCG(1, 1))
		separated := 0
		for range 1000 {
			var attempts []Attempt
			for jobs := 100; jobs > 0 && len(attempts) < 7; {
				a := Attempt{Number: len(attempts) + 1, Runs: jobs}
				for range jobs {
					if r.Float64() < rate {
						a.Failures++
					}
				}
				attempts = append(attempts, a)
				jobs = a.Failures
			}
			if len(stretches(attempts, total(attempts).Runs)) > 1 {
				separated++
			}
		}
		t.Logf("failure rate %v: %d of 1000", rate, separated)
		assert.LessOrEqual(t, separated, 50, rate)
	}
}
