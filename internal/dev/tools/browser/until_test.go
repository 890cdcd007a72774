package browser

import (
	"net/url"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
)

func cronJobAt(schedule string) string {
	return `{apiVersion: batch/v1, kind: CronJob, metadata: {name: tick}, spec: {schedule: "` + schedule + `",
  jobTemplate: {spec: {template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: busybox}]}}}}}}`
}

// paste replaces the text of a field.
func (p playground) paste(field, text string) {
	p.Helper()
	p.do(chromedp.Focus(chromedp.CSS("#"+field)), evaluate("document.activeElement.select()"), insertText(text))
	p.wait()
}

func testFrequentSchedule(p playground) {
	p.paste("manifest", cronJobAt("* * * * *"))
	assert.Equal(p, "10m59s", p.value("until"))
	p.agrees()
	p.paste("do", "succeed after 1h")
	p.click(`#views [value="odds"]`)
	assert.Contains(p, p.text("summary"), "1000 of 1000 runs completed")

	tables := p.tables()
	p.follow(get[string](p.T, p.tab, "location.hash") + "&again")
	assert.Equal(p, tables, p.tables(), "a link keeps the run")
	assert.Contains(p, p.text("summary"), "1000 of 1000 runs completed")
	p.click(`#views [value="timeline"]`)

	p.paste("manifest", cronJobAt("@weekly"))
	assert.Empty(p, p.value("until"))
	assert.Contains(p, p.tables(), "Complete")

	p.follow("#example=forbid")
	p.replace("manifest", "Forbid", "Allow")
	p.wait()
	assert.Equal(p, "42m", p.value("until"), "an edited example keeps its value")
	p.paste("manifest", cronJobAt("@weekly"))
	assert.Empty(p, p.value("until"), "another manifest does not")

	p.paste("until", "3m")
	p.paste("manifest", cronJobAt("* * * * *"))
	assert.Equal(p, "3m", p.value("until"), "a typed value stays")

	p.follow("#" + url.Values{"manifest": {cronJobAt("*/20 * * * *")}}.Encode())
	assert.Empty(p, p.value("until"))
	assert.Contains(p, p.text("notes"), "stops after 24h", "a link without that field keeps its run")
}

// testEditedSchedule starts from the example with Forbid, whose "Stop after" suits only its own schedule.
func testEditedSchedule(p playground) {
	p.replace("manifest", "*/5 * * * *", "0 9 * * 1-5")
	p.agrees()
	assert.Empty(p, p.value("until"))
	assert.Contains(p, p.text("explanation"), "created 1 Job")

	p.follow("#example=forbid")
	assert.Equal(p, "42m", p.value("until"))
	p.paste("until", "10h")
	p.replace("manifest", "*/5 * * * *", "0 9 * * 1-5")
	p.wait()
	assert.Equal(p, "10h", p.value("until"), "a typed value stays")
}
