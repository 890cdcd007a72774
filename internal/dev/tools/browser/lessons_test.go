package browser

import (
	"net/url"

	"github.com/stretchr/testify/assert"
)

// This file follows the examples as a class would, in both editors.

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

	p.replace("manifest", "backoffLimit: 10", "backoffLimit: 30")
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

	p.replace("manifest", "backoffLimit", "backoffLimitPerIndex")
	p.agrees()
	assert.Contains(p, p.text("explanation"), "FailedIndexes")
	assert.Contains(p, p.tables(), "3/4")
	screenshot(p.T, p.tab, "playground-indexed")
}

// testHintOfPreemptions follows the hint of the example "spot".
func testHintOfPreemptions(p playground) {
	assert.Contains(p, p.text("explanation"), "Job train failed")
	p.replace("manifest", "Count", "Ignore")
	p.agrees()
	assert.Contains(p, p.text("explanation"), "Job train completed")
}
