// Package fuzz turns rapid properties into fuzz targets. Only tests import it.
package fuzz

import (
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/internal/dev/slow"
)

// Property runs a rapid property as a fuzz target, so that the fuzzer chooses the generated values.
// Rapid skips an input that ends before the last value is generated, and the fuzzer's own inputs
// are short. Property therefore seeds the corpus with random inputs of size bytes. Each generated
// value consumes about 16 bytes.
func Property(f *testing.F, size int, property func(*rapid.T)) {
	source := rand.NewChaCha8([32]byte{})
	for range slow.Sample(4, 16) {
		input := make([]byte, size)
		_, _ = source.Read(input) // it never fails
		f.Add(input)
	}
	f.Fuzz(rapid.MakeFuzz(property))
}
