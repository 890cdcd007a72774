// Package fuzz makes fuzz targets of properties. Only tests import it.
package fuzz

import (
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"
)

// Property lets the fuzzer choose what a property draws. Rapid skips an input that ends before
// the last draw, and a fuzzer's own inputs are short: so it starts from random ones of size bytes.
// A draw takes about sixteen.
func Property(f *testing.F, size int, property func(*rapid.T)) {
	source := rand.NewChaCha8([32]byte{})
	for range 16 {
		input := make([]byte, size)
		_, _ = source.Read(input) // it never fails
		f.Add(input)
	}
	f.Fuzz(rapid.MakeFuzz(property))
}
