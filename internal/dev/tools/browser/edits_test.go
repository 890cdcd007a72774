package browser

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// testEditsKeepTheFields starts from the example with a stuck Job. It works with both editors.
func testEditsKeepTheFields(p playground) {
	fields := func() []string { return []string{p.value("do"), p.value("until")} }
	example, want := p.value("manifest"), []string{"succeed after 1m", "10m"}
	job, cluster, _ := strings.Cut(example, "---\n")
	for name, edited := range map[string]string{
		"a Cluster in comments": job + regexp.MustCompile(`(?m)^.`).ReplaceAllString("---\n"+cluster, "# $0"),
		"a deletion that joins": example[:strings.Index(example, "busybox")] + "4}\n",
		"another name":          strings.Replace(example, "train", "mine", 1),
	} {
		p.pasteManifest(edited)
		assert.Equal(p, want, fields(), name)
		p.pasteManifest(example)
	}

	p.pasteManifest(job)
	assert.Equal(p, want, fields(), "the Cluster document is deleted")
	assert.Contains(p, p.text("explanation"), "completed after 1m1s")
	p.follow(get[string](p.T, p.tab, "location.hash") + "&again")
	p.editLine(6, "2", "3")
	assert.Equal(p, want, fields(), "a link and a further edit lose nothing either")

	p.pasteManifest(cronJobAt("@daily"))
	assert.Equal(p, []string{"", ""}, fields(), "another manifest replaces the example")
	p.do(shortcut("z", "undo"))
	p.wait()
	assert.Equal(p, want, fields(), "Undo restores the edited example")

	p.selectManifest()
	press(p.T, p.tab, kb.Backspace)
	p.insert(cronJobAt("@daily"))
	p.wait()
	assert.Equal(p, []string{"", ""}, fields(), "so does a paste into the emptied editor")
}

// openCase opens the row of "What if?" for a failure, and returns its timeline as SVG.
func (p playground) openCase(failure string) string {
	p.Helper()
	p.do(evaluate(fmt.Sprintf(`[...document.querySelectorAll("#rows button")].find((b) => b.textContent.includes("(%s)")).click()`, failure)))
	p.wait()
	p.do(evaluate(`document.getElementById("case").scrollIntoView()`))
	screenshot(p.T, p.tab, "playground-case-"+failure)
	_, data, _ := strings.Cut(get[string](p.T, p.tab, `document.getElementById("case-timeline").src`), ",")
	image, err := url.PathUnescape(data)
	require.NoError(p, err)
	return image
}

// testPicturesOfCases starts from the example that opens "What if?". The tests of whatif have further cases.
func testPicturesOfCases(p playground) {
	defer p.do(evaluate("scrollTo(0, 0)"))
	image := p.openCase("node-gone")
	assert.Contains(p, image, "exited unseen, while its node was lost")
	assert.NotContains(p, image, "still running")
	for _, failure := range []string{"drain", "preempt", "evict"} {
		image := p.openCase(failure)
		assert.Contains(p, image, ">500ms<", failure)
		assert.Less(p, strings.LastIndex(image, "was disrupted"), strings.LastIndex(image, "The Job failed"), failure)
	}
}

// testMistakesOfBeginners starts from the example with a stuck Job.
func testMistakesOfBeginners(p playground) {
	p.pasteManifest(strings.Replace(p.value("manifest"), "---\n", "", 1))
	assert.Regexp(p, "^line 15: .*separator is missing", p.text("error"))
	assert.Equal(p, "Go to line 15: apiVersion: jobsim.dev/v1alpha1", p.text("line"))

	p.follow("#example=forbid")
	example := p.value("manifest")
	p.pasteManifest(strings.Replace(example, `"*/5 * * * *"`, "“*/5 * * * *”", 1))
	assert.Regexp(p, "^line 6: .*strconv.Atoi.*\\nline 6: .*straight quotes", p.text("error"))

	dump := strings.Replace(example, "*/5", "0", 1) + `            command: ["/bin/bash", "-c", "pg_dump $DB | gzip > /backup/db.gz"]`
	p.followInput(url.Values{"manifest": {dump}, "view": {"whatif"}})
	assert.Contains(p, p.text("advice"), "line 16: hidden-exit-code")
	assert.NotContains(p, get[string](p.T, p.tab, "document.body.innerText"), "STDIN")
}

// testMarkFollowsEdits relies on TestPlayground to check that the console has no error.
func testMarkFollowsEdits(p playground) {
	p.needEditor()
	p.editLine(12, "image: busybox", "imag: busybox")
	p.selectManifest()
	press(p.T, p.tab, kb.ArrowLeft)
	p.insert("# a comment\n")
	assert.Equal(p, []string{"        imag: busybox"}, get[[]string](p.T, p.tab, redLines))
	p.pasteManifest("kind: Job")
	assert.Equal(p, "kind: Job", p.value("manifest"))
	assert.Contains(p, p.text("error"), "apiVersion")
}

func testHeaderFits(p playground) {
	defer p.do(chromedp.EmulateViewport(1200, 900))
	p.do(evaluate(`navigator.clipboard.writeText = async () => {}`))
	for _, width := range []int64{320, 360} {
		p.do(chromedp.EmulateViewport(width, 640))
		p.wait()
		p.click("#share")
		// The button's text changes back after two seconds, so set it again in the instant of measuring.
		overflow := get[int](p.T, p.tab, `document.getElementById("share").textContent = "Link copied";
			document.documentElement.scrollWidth - document.documentElement.clientWidth`)
		assert.LessOrEqual(p, overflow, 0, width)
		screenshot(p.T, p.tab, fmt.Sprint("playground-header-", width))
	}
}

// testTimeout lets the page's time limit expire at once.
func testTimeout(p playground) {
	p.do(evaluate(`window.realSetTimeout = setTimeout; window.setTimeout = (f, ms) => realSetTimeout(f, ms === 30000 ? 0 : ms)`))
	defer p.do(evaluate(`window.setTimeout = realSetTimeout`))
	p.followInput(url.Values{"manifest": {cronJobAt("* * * * *")}, "until": {"7d"}})
	assert.Regexp(p, `^Stopped after 30 seconds.*an earlier "Stop after"`, p.text("error"))
	assert.NotContains(p, p.text("error"), "fewer pods", "each Job has one pod")
}

// testTimeoutKeepsRows lets the time limit expire as soon as "What if?" has rows.
func testTimeoutKeepsRows(p playground) {
	p.do(evaluate(`window.realSetTimeout = setTimeout;
		window.setTimeout = (f, ms) => ms === 30000 && document.querySelector("#rows button") ? queueMicrotask(f) : realSetTimeout(f, ms)`))
	defer p.do(evaluate(`window.setTimeout = realSetTimeout`))
	p.follow("#example=forbid&view=whatif")
	assert.Regexp(p, "^Stopped after 30 seconds without progress, so these results are incomplete", p.text("summary"))
	assert.Regexp(p, `(?s)CronJob backup, undisturbed.*\(drain\)`, p.text("rows"))
	screenshot(p.T, p.tab, "playground-timeout-with-rows")
}

// testSeedOfExample starts from the example with a flaky Job.
func testSeedOfExample(p playground) {
	example := p.value("manifest")
	p.pasteManifest(strings.Replace(example, "backoffLimit: 2", "backoffLimit: 3", 1))
	assert.Equal(p, "1", p.value("seed"), "an edit keeps the example's seed")
	p.pasteManifest(cronJobAt("@daily"))
	assert.Empty(p, p.value("seed"), "another manifest clears it")
	p.pasteManifest(example)
	assert.Equal(p, "1", p.value("seed"), "it returns with the example")

	p.paste("seed", "7")
	p.pasteManifest(cronJobAt("@daily"))
	assert.Equal(p, "7", p.value("seed"), "a typed seed stays")

	p.follow("#example=flaky&seed=8")
	p.pasteManifest(cronJobAt("@daily"))
	assert.Equal(p, "8", p.value("seed"), "so does the seed of a link")
}

func testSpellingOfDurations(p playground) {
	p.followInput(url.Values{"manifest": {cronJobAt("0 2 * * *")}, "until": {"7d"}})
	assert.Contains(p, p.text("explanation"), `"Stop after" ended the simulation at 7d.`)

	p.followInput(url.Values{"example": {"never"}, "do": {"succeed after 119s"}, "view": {"odds"}})
	assert.Contains(p, p.text("explanation"), "completed after 2m:")
	assert.Contains(p, p.text("summary"), "The median duration is 2m, and the 99th percentile is 2m.")
	assert.Regexp(p, "Complete after 2m$", p.text("rows"))

	p.followInput(url.Values{"example": {"never"}, "do": {"fail after 108s, hang"}})
	assert.Contains(p, p.text("explanation"), "The simulation stopped at 2m:")
}

// testPastedManifests starts from the first example.
func testPastedManifests(p playground) {
	example := p.value("manifest")
	p.paste("do", "succeed")
	p.pasteManifest(example + strings.Replace(example, "report", "cleanup", 1))
	assert.Regexp(p, "^line 13: a second object begins here", p.text("error"))

	p.followInput(url.Values{"manifest": {example + "        command: [“sh”, “-c”, “echo hello”]\n"}})
	assert.Contains(p, p.text("explanation"), "could not start")
	assert.Contains(p, p.text("notes"), "straight quotes")

	p.followInput(url.Values{"manifest": {example + "        command: [sh, -c, “sleep 10; echo done”]\n"}})
	assert.Contains(p, p.text("explanation"), "completed")
	assert.Regexp(p, "line 13: .*straight quotes", p.text("notes"))

	p.followInput(url.Values{"manifest": {strings.Replace(example, "busybox", "“busybox”", 1)}})
	assert.Contains(p, p.text("explanation"), "InvalidImageName")
	assert.Contains(p, p.text("notes"), "straight quotes")
}
