package explain

import "time"

// An Item is one line in a list that may be too long to show in full.
type Item struct {
	Text string
	// State is equal for items that say much the same. Since is when that state began, or zero if it does not matter.
	State string
	Since time.Time
}

// Shorten returns the texts of the first n items, and of the oldest item in each state, so that similar items cannot
// hide an item that differs. It also returns how many items it has left out.
func Shorten(items []Item, n int) (texts []string, omitted int) {
	oldest := map[string]int{}
	for i, item := range items {
		if k, seen := oldest[item.State]; !seen || item.Since.Before(items[k].Since) {
			oldest[item.State] = i
		}
	}
	for i, item := range items {
		if i < n || oldest[item.State] == i {
			texts = append(texts, item.Text)
		}
	}
	return texts, len(items) - len(texts)
}
