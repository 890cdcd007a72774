package browser

import (
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// testProgressStaysInView goes through the rows of "What if?" with the keyboard, beside the study's progress.
func testProgressStaysInView(p playground) {
	defer p.do(chromedp.EmulateViewport(1200, 900), evaluate("scrollTo(0, 0)"))
	p.follow("#example=whatif")
	rows := get[int](p.T, p.tab, `document.querySelectorAll("#rows > button").length`)
	require.Greater(p, rows, 10)
	const isClear = `document.activeElement.getBoundingClientRect().bottom <= document.getElementById("progress").getBoundingClientRect().top + 1`
	for _, width := range []int64{1200, 390} {
		p.do(chromedp.EmulateViewport(width, 600))
		p.wait()
		// The study has ended, so show its progress again. Otherwise the result would depend on the machine's speed.
		p.do(evaluate(`document.getElementById("progress").hidden = false;
			Object.assign(document.getElementById("progress-text"), { hidden: false, textContent: "Simulations so far: 100 ".repeat(2) });`))
		p.do(chromedp.Focus(chromedp.CSS(`#views [value="logs"]`)))
		for row := range rows {
			press(p.T, p.tab, kb.Tab)
			settle(p.T, p.tab)
			assert.True(p, p.isInView("progress"), "width %d, row %d", width, row)
			assert.True(p, get[bool](p.T, p.tab, isClear), "at width %d, the progress covers row %d", width, row)
		}
	}
}

// testNarrowPhone starts from the example with a deadline, whose study has one row.
func testNarrowPhone(p playground) {
	p.do(chromedp.EmulateViewport(360, 640))
	defer p.do(chromedp.EmulateViewport(1200, 900), evaluate("scrollTo(0, 0)"))
	p.wait()
	p.click(`#views [value="logs"]`)
	for _, id := range []string{"views", "logs"} {
		assert.True(p, get[bool](p.T, p.tab, `(e => e.scrollWidth <= e.clientWidth)(document.getElementById("`+id+`"))`), "#%s is cut off", id)
	}

	p.click(`#views [value="whatif"]`)
	const isBelow = `(([label, result]) => result.getBoundingClientRect().top >= label.getBoundingClientRect().bottom)(document.querySelector("#rows > button").children)`
	assert.True(p, get[bool](p.T, p.tab, isBelow), "a row's result has a line of its own")
}
