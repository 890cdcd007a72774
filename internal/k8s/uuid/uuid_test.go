package uuid

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestParse(t *testing.T) {
	const text = "01234567-89ab-4cde-8f01-23456789abcd"
	raw, ok := Parse(text)
	assert.True(t, ok)
	assert.Equal(t, [16]byte{0x01, 0x23, 0x45, 0x67, 0x89, 0xab, 0x4c, 0xde, 0x8f, 0x01, 0x23, 0x45, 0x67, 0x89, 0xab, 0xcd}, raw)
	assert.Equal(t, text, Text(raw))
	for _, other := range []string{
		"", "my-own-uid", text + "0", text[1:],
		"01234567-89AB-4cde-8f01-23456789abcd", // Text has small letters
		"01234567x89ab-4cde-8f01-23456789abcd",
		"0123456g-89ab-4cde-8f01-23456789abcd",
	} {
		_, ok := Parse(other)
		assert.False(t, ok, other)
	}
}
