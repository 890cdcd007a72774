package timeline

import (
	"fmt"
	"html"
	"strings"
	"unicode/utf8"
)

// escape escapes text for XML content or attribute values.
func escape(text string) string { return html.EscapeString(plain(text)) }

// text draws one line of text with its baseline at y.
func (s *svgWriter) text(x, y float64, class, text string) {
	if class != "" {
		class = ` class="` + escape(class) + `"`
	}
	fmt.Fprintf(&s.out, `<text x="%s" y="%s"%s>%s</text>`+"\n", px(x), px(y), class, escape(text))
}

// wrapped draws text in the given font size, wrapped to the width of the image.
func (s *svgWriter) wrapped(x float64, class, text string, size int) {
	room := int(s.width - margin - x)
	for i, line := range wrap(plain(text), room, room, func(text string) int { return breadth(text, size) }) {
		if i > 0 {
			s.y += 17
		}
		s.text(x, s.y, class, line)
	}
}

// These are font sizes in pixels, for estimating text widths. headSize is 10% above the actual
// size, because headings are bold.
const (
	textSize = 12
	headSize = 19
)

// breadth estimates the maximum width of text in pixels at the given font size. The viewer's font
// is unknown, so it assumes DejaVu Sans, the widest font that the SVG requests.
func breadth(text string, size int) int {
	hundredths := 0
	for _, r := range text {
		switch {
		case r > '~':
			hundredths += 100
		case strings.ContainsRune(" !'()*,-./:;I[\\]fijlrt|", r):
			hundredths += 41
		case strings.ContainsRune("%@MWmw", r):
			hundredths += 100
		case 'A' <= r && r <= 'Z' || strings.ContainsRune("#&+<=>_~", r):
			hundredths += 84
		default:
			hundredths += 64
		}
	}
	return (hundredths*size + 99) / 100
}

// fit calls shorten until text fits in the given number of pixels.
func fit(text string, room float64, shorten func(text string, n int, mark string) string) string {
	short := text
	for n := utf8.RuneCountInString(text) - 1; n > 3 && float64(breadth(short, textSize)) > room; n-- {
		short = shorten(text, n, "…")
	}
	return short
}

// legend draws a legend of the symbols used in the picture.
func (s *svgWriter) legend() {
	x := float64(margin)
	place := func(words string) float64 {
		width := 26 + float64(breadth(words, textSize)) + 14
		if x > margin && x+width > s.width-margin {
			x = margin
			s.y += 20
		}
		at := x
		x += width
		return at
	}
	s.y += 12
	for _, e := range s.spanLegend() {
		at := place(e.words)
		fmt.Fprintf(&s.out, `<rect fill="url(#p-%s)" class="l-%[1]s" x="%s" y="%s" width="20" height="12" rx="2"/>`, e.kind, px(at), px(s.y-10))
		if e.sign != "" {
			fmt.Fprintf(&s.out, `<path class="e-%s" d="%s" transform="translate(%s %s)"/>`, e.kind, e.sign, px(at+11), px(s.y-4))
		}
		s.text(at+26, s.y, "dim", e.words)
	}
	for _, m := range s.markLegend() {
		at := place(m.words)
		s.sign(m.kind, at+11, s.y-4)
		s.text(at+26, s.y, "dim", m.words)
	}
	for _, node := range s.tags.legend() {
		node = fit(node, s.width-2*margin-40, cutMiddle)
		s.text(place(node), s.y, "dim", node)
	}
	s.y += 8
}
