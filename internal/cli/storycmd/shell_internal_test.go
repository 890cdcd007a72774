package storycmd

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPromptIsShort(t *testing.T) {
	for elapsed, want := range map[string]string{"0s": "0s> ", "1.57s": "1.5s> ", "3m24.069920527s": "3m24s> "} {
		var sh shell
		_, err := sh.session.Do(t.Context(), "run "+elapsed)
		require.NoError(t, err)
		assert.Equal(t, want, sh.prompt())
	}
}
