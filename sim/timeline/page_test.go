package timeline_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/timeline"
)

func pageOf(t *testing.T, story string) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, play(t, story, 0).WriteHTML(&b))
	return b.String()
}

// between returns the part of text between from and to. It fails the test if either is missing.
func between(t *testing.T, text, from, to string) string {
	t.Helper()
	_, rest, found := strings.Cut(text, from)
	require.True(t, found, from)
	part, _, found := strings.Cut(rest, to)
	require.True(t, found, to)
	return part
}

// The page's Content-Security-Policy blocks everything except the inline style and script, whose hashes it lists.
func TestContentSecurityPolicy(t *testing.T) {
	page := pageOf(t, "flaky")
	policy := strings.ReplaceAll(between(t, page, `http-equiv="Content-Security-Policy" content="`, `"`), "&#39;", "'")
	policy = strings.ReplaceAll(policy, "&#43;", "+")
	sum := func(text string) string {
		s := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(s[:]) + "'"
	}
	assert.Equal(t, "default-src 'none'; style-src "+sum(between(t, page, "<style>", "</style>"))+"; script-src "+sum(between(t, page, "<script>", "</script>"))+
		"; base-uri 'none'; form-action 'none'", policy)
	assert.NotContains(t, page, "http://")
	assert.NotContains(t, page, "https://")
	assert.NotContains(t, page, "ZgotmplZ", "the template has refused a value")
}

// Every span and mark can be focused with the keyboard and has an aria-label. Every lane has an aria-label too.
func TestEverythingHasALabelAndIsReachable(t *testing.T) {
	page := pageOf(t, "backoff-limit-per-index")
	things := regexp.MustCompile(`<g class="it"[^>]*>`).FindAllString(page, -1)
	assert.Len(t, things, 8+2+1+1, "eight runs, two delays, the failed index and the end")
	for _, thing := range things {
		assert.Regexp(t, `^<g class="it" tabindex="0" role="img" aria-label="[^"]+"( data-pod="[^"]+")?( data-mark="[^"]+")?>$`, thing)
	}
	lanes := regexp.MustCompile(`<div class="row lane"[^>]*>`).FindAllString(page, -1)
	assert.Len(t, lanes, 7)
	for _, lane := range lanes {
		assert.Regexp(t, `role="group" aria-label="[^"]+"`, lane)
	}
	for _, control := range regexp.MustCompile(`<(?:button|input)[^>]*>`).FindAllString(page, -1) {
		assert.NotContains(t, control, "tabindex")
	}
	assert.Contains(t, page, `<html lang="en">`)
}

// Simulating a manifest twice gives identical HTML, SVG and text output.
func TestSameBytes(t *testing.T) {
	for _, story := range stories {
		var first, second bytes.Buffer
		for _, b := range []*bytes.Buffer{&first, &second} {
			p := play(t, story.name, story.time)
			require.NoError(t, p.WriteHTML(b))
			require.NoError(t, p.WriteSVG(b, timeline.SVGOptions{Width: 700}))
			require.NoError(t, p.WriteText(b, timeline.TextOptions{}))
		}
		assert.True(t, bytes.Equal(first.Bytes(), second.Bytes()), story.name)
	}
}

// The golden file ensures that the HTML page is identical across architectures. CI also runs the tests in 32 bits.
func TestPageIsTheSameEverywhere(t *testing.T) {
	golden(t, "flaky.html", []byte(pageOf(t, "flaky")))
}
