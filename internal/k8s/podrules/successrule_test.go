package podrules

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestNeeded(t *testing.T) {
	assert.Equal(t, 3, SuccessesNeeded(3, nil), "all listed indexes")
	assert.Equal(t, 2, SuccessesNeeded(0, new(int32(2))), "any two indexes")
	assert.Equal(t, 2, SuccessesNeeded(3, new(int32(2))), "two of the listed indexes")
	assert.Equal(t, 1, SuccessesNeeded(1, new(int32(2))), "all listed indexes are always enough")
}
