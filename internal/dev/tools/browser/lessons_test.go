package browser

import (
	"net/url"
	"strings"

	"github.com/stretchr/testify/assert"
)

// This file follows the examples as a class would, in both editors.

// editLineEnd is like editLine, for the first line that ends with old.
func (p playground) editLineEnd(old, new string) {
	p.Helper()
	before, _, _ := strings.Cut(p.value("manifest"), old+"\n")
	p.editLine(strings.Count(before, "\n")+1, old, new)
}

// testGrowthOfWaits starts from the example "crashloop", whose limit is 10.
func testGrowthOfWaits(p playground) {
	timeline := func() string {
		picture, err := url.PathUnescape(get[string](p.T, p.tab, `document.getElementById("timeline").src`))
		assert.NoError(p, err)
		return picture
	}
	const growth = "10s, 20s, 40s, 1m20s and 2m40s, then 5m before each of the other "
	p.paste("do", "fail after 5s")
	p.agrees()
	assert.Contains(p, p.text("explanation"), growth+"4 restarts")
	assert.Contains(p, timeline(), "1m20s + 2m40s")

	p.editLineEnd("backoffLimit: 10", "backoffLimit: 30")
	p.agrees()
	assert.Contains(p, p.text("explanation"), growth+"24 restarts")
	assert.Contains(p, timeline(), "1m20s + 2m40s")
	screenshot(p.T, p.tab, "playground-growth")
}

// testFailingIndex follows the hint of the example "indexed".
func testFailingIndex(p playground) {
	assert.Contains(p, p.text("hint"), "Change backoffLimit to backoffLimitPerIndex")
	p.agrees()
	assert.Contains(p, p.text("explanation"), "BackoffLimitExceeded")
	assert.Contains(p, p.tables(), "0/4")

	p.editLineEnd("backoffLimit: 2", "backoffLimitPerIndex: 2")
	p.agrees()
	assert.Contains(p, p.text("explanation"), "FailedIndexes")
	assert.Contains(p, p.tables(), "3/4")
	screenshot(p.T, p.tab, "playground-indexed")
}

// testHintOfPreemptions follows the hint of the example "spot".
func testHintOfPreemptions(p playground) {
	assert.Contains(p, p.text("explanation"), "Job train failed")
	p.editLineEnd("Count", "Ignore")
	p.agrees()
	assert.Contains(p, p.text("explanation"), "Job train completed")
}
