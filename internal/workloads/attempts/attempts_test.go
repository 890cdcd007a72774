package attempts

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A pod may start long after its creation, and still gets the number that it used up then.
func TestNumbersFollowCreationsAndRestarts(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var c Count
	firsts := []int{1}
	for number := 2; number < 200; number++ {
		if r.IntN(2) == 0 {
			firsts = append(firsts, number)
		} else {
			assert.Equal(t, number, c.Restart(len(firsts), 1))
		}
	}
	for i, want := range firsts {
		assert.Equal(t, want, c.First(i+1))
	}
}

func TestEarlierRestartsMayBeRecordedLater(t *testing.T) {
	var c Count
	c.Restart(3, 1)
	assert.Equal(t, 3, c.Restart(1, 2))
	assert.Equal(t, []int{1, 4, 5, 7}, []int{c.First(1), c.First(2), c.First(3), c.First(4)})
}
