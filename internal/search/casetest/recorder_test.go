package casetest

import (
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestConcurrentFailuresKeepTheirMessages(t *testing.T) {
	r := NewRecorder(t.Context(), t)
	var done sync.WaitGroup
	for range 4 {
		done.Go(func() {
			for range 5000 {
				r.Log("noise")
				r.Errorf("wrong")
			}
		})
	}
	done.Wait()
	assert.Equal(t, 20000, strings.Count(strings.Join(r.Failures(), " "), "wrong"))
}
