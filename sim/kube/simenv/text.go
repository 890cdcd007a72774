package simenv

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// These helpers do not use the root module's internal/text, because each internal package that a
// release of this module imports can never change again.

// formatDuration formats d as case names do, such as "1m30s" or "10m". It rounds d to seconds, or to
// milliseconds if d is less than a minute.
func formatDuration(d time.Duration) string {
	unit := time.Millisecond
	if d >= time.Minute {
		unit = time.Second
	}
	text := d.Round(unit).String()
	if strings.HasSuffix(text, "m0s") {
		return strings.TrimSuffix(text, "0s")
	}
	return text
}

// pluralize returns a number with its noun, such as "1 case" or "2 cases".
func pluralize(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// firstItems returns the first n items of list. If that leaves items out, it appends an item such as "and 3
// more".
func firstItems(list []string, n int) []string {
	if len(list) <= n {
		return list
	}
	first := slices.Clone(list[:n])
	return append(first, fmt.Sprintf("and %d more", len(list)-n))
}

// shorten replaces the newlines in text with spaces. If text has more than limit characters, it also cuts out the middle.
func shorten(text string, limit int) string {
	runes := []rune(strings.ReplaceAll(text, "\n", " "))
	if len(runes) <= limit {
		return string(runes)
	}
	half := limit / 2
	head := runes[:half]
	tail := runes[len(runes)-half:]
	return string(head) + " … " + string(tail)
}

// joinLines joins texts with newlines, and skips the empty texts.
func joinLines(texts ...string) string {
	texts = slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
	return strings.Join(texts, "\n")
}
