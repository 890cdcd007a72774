package explain

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestShortenKeepsTheOldestItemInEachState(t *testing.T) {
	texts, omitted := Shorten([]Item{
		{Text: "a", State: "waiting"},
		{Text: "b", State: "waiting"},
		{Text: "c", State: "waiting"},
		{Text: "d", State: "running", Since: time.Unix(9, 0)},
		{Text: "e", State: "running", Since: time.Unix(1, 0)},
		{Text: "f", State: "stopping"},
		{Text: "g", State: "stopping"},
	}, 2)
	assert.Equal(t, []string{"a", "b", "e", "f"}, texts)
	assert.Equal(t, 3, omitted)
}
