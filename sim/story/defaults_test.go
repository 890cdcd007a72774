package story

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/defaults"
)

func TestDefaultsSelectAVersion(t *testing.T) {
	for word, want := range map[string]defaults.Version{"v2": defaults.V2, "v8": defaults.V8, `""`: defaults.V6} {
		var s Session
		assert.False(t, s.work.has(defaults.Commands))
		_, err := s.Do(t.Context(), "defaults "+word)
		require.NoError(t, err)
		assert.Equal(t, want, s.work.version, word)
	}
}
