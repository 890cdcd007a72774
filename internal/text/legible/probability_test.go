package legible

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestProbability(t *testing.T) {
	assert.Equal(t, "-", Probability(nil))
	for p, want := range map[float64]string{0: "0%", 1: "100%", 0.4: "40%", 0.97209: "97.2%", 0.9999947: "99.99947%", 0.0000123: "0.0012%"} {
		assert.Equal(t, want, Probability(&p))
	}
}
