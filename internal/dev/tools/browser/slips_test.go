package browser

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The tests in this file work with both the text area and CodeMirror.

// shortcut presses Ctrl, or Cmd on macOS, with a letter. command is the editing command that the keys stand for.
func shortcut(letter, command string) action {
	modifier := chromedp.ModifierCtrl
	if runtime.GOOS == "darwin" {
		modifier = chromedp.ModifierMeta
	}
	return send(input.DispatchKeyEvent, input.DispatchKeyEventParams{
		Type: kb.KeyRawDown, Key: letter, Modifiers: int64(modifier), Commands: []string{command},
	})
}

// selectManifest moves the focus to the editor, and selects all of its text.
func (p playground) selectManifest() {
	p.Helper()
	const editor = `document.getElementById("editor")?.shadowRoot.querySelector(".cm-content") ?? document.getElementById("manifest")`
	p.do(evaluate("("+editor+").focus()"), shortcut("a", "selectAll"))
}

// insert pastes a text at the cursor. CodeMirror handles the event itself, and a text area leaves that to the browser.
func (p playground) insert(text string) {
	p.Helper()
	isLeftToBrowser := get[bool](p.T, p.tab, fmt.Sprintf(`(clipboardData => {
		clipboardData.setData("text/plain", %q);
		const target = document.activeElement.shadowRoot?.activeElement ?? document.activeElement;
		return target.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
	})(new DataTransfer())`, text))
	if isLeftToBrowser {
		p.do(insertText(text))
	}
}

// pasteManifest replaces the manifest.
func (p playground) pasteManifest(text string) {
	p.Helper()
	p.selectManifest()
	p.insert(text)
	p.wait()
}

// editLine deletes old from the end of a line of the manifest, and pastes new there.
func (p playground) editLine(number int, old, new string) {
	p.Helper()
	line := strings.Split(p.value("manifest"), "\n")[number-1]
	require.True(p, strings.HasSuffix(line, old), line)
	p.selectManifest()
	press(p.T, p.tab, kb.ArrowLeft, strings.Repeat(kb.ArrowDown, number-1), kb.End, strings.Repeat(kb.Backspace, len(old)))
	if new != "" {
		p.insert(new)
	}
	p.wait()
	require.Contains(p, p.value("manifest"), strings.TrimSuffix(line, old)+new+"\n")
}

// testSlips starts from the example with Forbid.
func testSlips(p playground) {
	state := func() []string {
		return []string{p.value("example"), p.value("manifest"), p.value("do"), p.value("until"), p.text("explanation")}
	}
	slipAndCorrect := func() {
		p.editLine(6, `"`, "")
		require.NotEmpty(p, p.text("error"))
		p.editLine(6, "", `"`)
	}
	pasteAndUndo := func() {
		p.pasteManifest(cronJobAt("* * * * *"))
		assert.Equal(p, []string{"", "10m59s"}, []string{p.value("do"), p.value("until")}, "another manifest clears the example's fields")
		p.do(shortcut("z", "undo"))
		p.wait()
	}
	example := state()
	slipAndCorrect()
	assert.Equal(p, example, state())
	pasteAndUndo()
	assert.Equal(p, example, state())

	p.editLine(6, `"`, "")
	p.follow(get[string](p.T, p.tab, "location.hash") + "&again")
	p.editLine(6, "", `"`)
	assert.Equal(p, example, state(), "a link to the slip loses nothing either")

	p.editLine(4, "backup", "mine")
	renamed := state()
	pasteAndUndo()
	assert.Equal(p, renamed, state())

	for _, typed := range []string{"54m59s", "42m"} { // the page's suggestion, and the example's value
		p.follow("#example=forbid&typed=" + typed)
		p.paste("until", typed)
		slipAndCorrect()
		p.pasteManifest(cronJobAt("* * * * *"))
		assert.Equal(p, typed, p.value("until"), "a typed value stays")
	}
}

func testHints(p playground) {
	p.editLine(2, "", "b")
	assert.Equal(p, "Go to line 2: kind: Jobb", p.text("line"))
	p.editLine(2, "b", "")
	p.editLine(6, "4", "four")
	assert.Regexp(p, "^line 6: .*cannot unmarshal.*needs a whole number", p.text("error"))
	p.editLine(6, "four", "4")
	p.editLine(12, "", "\n        resources: {limits: {memory: 512MB}}")
	assert.Regexp(p, "^line 13: .*regular expression.*write 512M or 512Mi", p.text("error"))
	p.editLine(13, "B}}", "i}}")
	p.paste("until", "0s")
	assert.Equal(p, `"Stop after" must be more than zero`, p.text("error"))

	p.follow("#example=never")
	p.pasteManifest("{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {restartPolicy: Never, containers: [{name: main, image: busybox}]}}")
	assert.Contains(p, p.text("explanation"), "Pod a succeeded.")
}

// testCutShort starts from the example with a stuck Job.
func testCutShort(p playground) {
	p.editLine(6, "", "\n  activeDeadlineSeconds: 3600")
	assert.Contains(p, p.text("explanation"), `"Stop after" ended the simulation at 10m.`)
	p.click("#further")
	assert.Contains(p, p.text("explanation"), "DeadlineExceeded")
	assert.Empty(p, p.text("further"))

	p.follow(get[string](p.T, p.tab, "location.hash") + "&again")
	p.editLine(7, "3600", "600")
	assert.Contains(p, p.text("explanation"), "DeadlineExceeded", "neither a link nor an edit brings the limit back")
}

// testHeadings uses Jobs that fail by themselves, so that "What if?" has no further cases to run.
func testHeadings(p playground) {
	job := strings.Replace(p.value("manifest"), "backoffLimit: 4", "backoffLimit: 0", 1)
	p.pasteManifest(strings.Replace(job, "report", "first", 1) + "---\n" + strings.Replace(job, "spec:", "spec:\n  suspend: true", 1))
	p.paste("do", "99.99% fail")
	p.click(`#views [value="whatif"]`)
	assert.Regexp(p, `(?s)^No failure .* Job first .*Job first, undisturbed.*No failure .* Job report .*it is not suspended.*Job report, undisturbed`, p.text("rows"))
	assert.Regexp(p, `"Random seed".*"Odds"`, p.text("advice"))
	screenshot(p.T, p.tab, "playground-headings")

	p.click(`#views [value="timeline"]`)
	p.pasteManifest(strings.Replace(job, "report", "first", 1) + "---\n" + job)
	p.paste("do", "fail")
	p.click(`#views [value="odds"]`)
	assert.Contains(p, p.text("summary"), "for the 2 Jobs together")
}

// testWholeOutcome goes through the examples with the keyboard, on a phone.
func testWholeOutcome(p playground) {
	p.do(chromedp.EmulateViewport(390, 660))
	defer p.do(chromedp.EmulateViewport(1200, 900), evaluate("scrollTo(0, 0)"))
	isWhole := func() bool {
		return p.isInView("explanation") && get[bool](p.T, p.tab, `(e => e.scrollHeight <= e.clientHeight)(document.getElementById("explanation"))`)
	}
	p.do(chromedp.Focus(chromedp.CSS("#example")))
	// One example opens "What if?". The outcome is ready once that study has begun.
	const hasOutcome = `document.getElementById("output").ariaBusy === "false" || document.getElementById("status").textContent.startsWith("Simulations")`
	for range len(hintEdits) {
		settle(p.T, p.tab)
		p.do(chromedp.Poll[chromedp.Void](hasOutcome, chromedp.WithPollingTimeout(0)))
		settle(p.T, p.tab)
		id := p.value("example")
		assert.True(p, isWhole(), id)
		assert.LessOrEqual(p, get[int](p.T, p.tab, "document.documentElement.scrollWidth"), 390, id)
		screenshot(p.T, p.tab, "playground-phone-"+id)
		press(p.T, p.tab, kb.ArrowDown)
	}

	p.follow("#example=deadline")
	p.editLine(6, "", "")
	// The cursor is now after the deadline. Show its line below the outcome, or typing would scroll it there.
	const editorTop = `document.querySelector('[for="manifest"]').getBoundingClientRect().top`
	p.do(evaluate("scrollBy(0, " + editorTop + " - 340)"))
	before := get[float64](p.T, p.tab, editorTop)
	for _, seconds := range []string{"999", "abc", "100"} { // the outcome shrinks, and grows again
		press(p.T, p.tab, strings.Repeat(kb.Backspace, 3), seconds)
		p.wait()
		assert.InDelta(p, before, get[float64](p.T, p.tab, editorTop), 1, seconds)
	}
	assert.True(p, isWhole())
}
