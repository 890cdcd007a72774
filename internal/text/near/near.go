// Package near suggests corrections for mistyped words.
package near

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// Word returns the candidate closest to word, or "" if none is close. A candidate is close if it
// differs only in case, or by one edit (two edits in a longer word). Ties go to the first
// candidate.
func Word(word string, among []string) string {
	best, bestDistance := "", 1+min(2, len(word)/3)
	for _, other := range among {
		if strings.EqualFold(other, word) {
			return other
		}
		if max(len(other)-len(word), len(word)-len(other)) >= bestDistance {
			continue // avoids computing the distance for a very long word
		}
		if d := distance(other, word); d < bestDistance {
			best, bestDistance = other, d
		}
	}
	return best
}

// WordOrPrefix is like [Word]. If no candidate is close, it returns the first that starts with word, or with which
// word starts. It ignores letter case.
func WordOrPrefix(word string, among []string) string {
	const shortestPrefix = 3
	word = strings.ToLower(word)
	lower := legible.Each(among, strings.ToLower)
	if meant := Word(word, lower); meant != "" {
		return among[slices.Index(lower, meant)]
	}
	for i, other := range lower {
		if len(word) >= shortestPrefix && (strings.HasPrefix(other, word) || strings.HasPrefix(word, other)) {
			return among[i]
		}
	}
	return ""
}

// distance returns the number of insertions, deletions, substitutions and adjacent swaps needed to
// turn a into b.
func distance(a, b string) int {
	before, last, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		before, last, row = last, row, before
		row[0] = i + 1
		for j := range len(b) {
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			row[j+1] = min(last[j]+cost, last[j+1]+1, row[j]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
