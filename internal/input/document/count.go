package document

import "bytes"

// countValues returns how many values, keys included, the parser would make of a YAML
// document, or a few more. Text counts once, whatever it holds, and a comment too, since the
// parser keeps it. Of a broken document at least what comes before the mistake is counted.
//
// It finds the tokens as go.yaml.in/yaml/v3 does. In forms that are hardly ever written it may find fewer, but
// never less than a quarter: FuzzCountValues compares the two.
func countValues(data []byte) int {
	if hasRareBreaks(data) {
		return countSigns(data)
	}
	c := counter{data: data, indent: -1, values: 1, isDue: true}
	for c.skipBlanks() {
		c.token()
	}
	return c.values
}

// countSigns returns an upper limit: before each value but the first stands one of these signs,
// and a colon or a question mark may begin a mapping, too.
func countSigns(data []byte) int {
	values := 1
	for _, sign := range []string{"\n", "\r", "\u0085", "\u2028", "\u2029", ",", "[", "{", "-", "#", ":", ":", "?", "?"} {
		values += bytes.Count(data, []byte(sign))
	}
	return values
}

// hasRareBreaks reports whether a text has ends of lines that only YAML knows, or marks that
// it skips.
func hasRareBreaks(data []byte) bool {
	for _, rare := range []string{"\u0085", "\u2028", "\u2029", "\ufeff"} {
		if bytes.Contains(data, []byte(rare)) {
			return true
		}
	}
	return bytes.Count(data, []byte("\r")) != bytes.Count(data, []byte("\r\n"))
}

// counter goes through a document, token by token.
type counter struct {
	data      []byte
	at        int
	lineStart int
	flow      []bracket // those that are open
	values    int
	// indent is the column of the innermost block list or mapping. Text that belongs to it
	// is further to the right.
	indent int
	// isDue is set after a sign that a value follows, which then has been counted.
	isDue bool
	// keyStart is where the latest value begins, which may prove to be a key. keyWasDue is
	// set where it was counted as the value that was due, which is the mapping then.
	keyStart  int
	keyWasDue bool
	// hasProperty is set after an anchor or a tag, where a key begins.
	hasProperty bool
}

// bracket is a list or a mapping in brackets or braces.
type bracket struct {
	open byte
	// hasValue is set in braces after a colon: the key in {a} has a value too, null.
	hasValue bool
}

func (c *counter) column() int { return c.at - c.lineStart }

// peek returns a byte that follows, and a line end after the last one.
func (c *counter) peek(ahead int) byte {
	if c.at+ahead < len(c.data) {
		return c.data[c.at+ahead]
	}
	return '\n'
}

func isBlank(b byte) bool { return b == ' ' || b == '\t' || b == '\r' || b == '\n' }

// skipBlanks goes to the next token, and reports whether there is one.
func (c *counter) skipBlanks() bool {
	for ; c.at < len(c.data); c.at++ {
		switch b := c.data[c.at]; {
		case b == '\n':
			c.lineStart = c.at + 1
		case b == '#':
			c.values++
			c.toLineEnd()
			c.at--
		case !isBlank(b):
			return true
		}
	}
	return false
}

func (c *counter) toLineEnd() {
	if i := bytes.IndexByte(c.data[c.at:], '\n'); i >= 0 {
		c.at += i
		return
	}
	c.at = len(c.data)
}

// in reports whether the innermost thing that is open is this bracket; 0 is none.
func (c *counter) in(open byte) bool {
	return c.innermost().open == open
}

func (c *counter) innermost() *bracket {
	if len(c.flow) == 0 {
		return &bracket{}
	}
	return &c.flow[len(c.flow)-1]
}

func (c *counter) token() {
	if c.in(0) {
		c.indent = min(c.indent, c.column())
	}
	b := c.data[c.at]
	isSign := isBlank(c.peek(1))
	switch {
	case b == '%' && c.column() == 0:
		c.toLineEnd()
	case b == '[' || b == '{':
		c.value()
		c.flow = append(c.flow, bracket{open: b, hasValue: c.peek(1) == '}'})
		c.isDue = false
		c.at++
	case b == ']' || b == '}':
		c.entryEnds()
		c.flow = c.flow[:max(0, len(c.flow)-1)]
		c.isDue, c.keyWasDue = false, true
		c.at++
	case b == ',':
		c.entryEnds()
		c.due()
	case b == '-' && isSign:
		c.indent = c.column()
		c.due()
	case b == '?' && (isSign || !c.in(0)): // a mapping, its key, and perhaps no value
		if c.values++; !c.isDue {
			c.values++
		}
		c.indent = c.column()
		c.due()
	case b == ':' && (isSign || !c.in(0)):
		c.colon()
	case b == '&' || b == '!':
		c.property()
	case (b == '|' || b == '>') && c.in(0):
		c.value()
		c.blockText()
	case b == '\'' || b == '"':
		c.value()
		c.quoted(b)
	default:
		c.value()
		c.plain()
	}
}

// due counts the value that a sign announces.
func (c *counter) due() {
	c.values++
	c.isDue, c.hasProperty = true, false
	c.at++
}

// value counts a value, unless a sign before it did.
func (c *counter) value() {
	if !c.hasProperty || c.keyStart < c.lineStart {
		c.keyStart = c.at
	}
	if c.keyWasDue = c.isDue; !c.isDue {
		c.values++
	}
	c.isDue, c.hasProperty = false, false
}

// colon counts the key before it, where what was counted is the mapping that begins with it.
func (c *counter) colon() {
	if c.hasProperty { // of a key that is null
		c.value()
	}
	if c.in('[') || c.in(0) && c.keyWasDue {
		c.values++
	}
	if c.in(0) {
		if c.indent = c.column(); c.keyStart >= c.lineStart {
			c.indent = c.keyStart - c.lineStart
		}
	}
	c.innermost().hasValue = true
	c.due()
}

// entryEnds counts the null of a key without a value.
func (c *counter) entryEnds() {
	if c.hasProperty { // of a value that is null
		c.value()
	}
	if c.in('{') && !c.innermost().hasValue {
		c.values++
	}
	c.innermost().hasValue = false
}

func (c *counter) property() {
	if !c.hasProperty || c.keyStart < c.lineStart {
		c.keyStart = c.at
	}
	c.hasProperty = true
	if c.data[c.at] == '&' { // its name has fewer characters than other text
		for c.at++; isNameByte(c.peek(0)); c.at++ {
		}
		return
	}
	for c.at++; !isBlank(c.peek(0)) && (c.in(0) || bytes.IndexByte([]byte(",[]{}"), c.peek(0)) < 0); c.at++ {
	}
}

func isNameByte(b byte) bool {
	return b >= '0' && b <= '9' || b >= 'A' && b <= 'Z' || b >= 'a' && b <= 'z' || b == '_' || b == '-'
}

func (c *counter) quoted(quote byte) {
	for c.at++; c.at < len(c.data); c.at++ {
		switch b := c.data[c.at]; {
		case b == '\n':
			c.lineStart = c.at + 1
		case b == '\\' && quote == '"', b == quote && quote == '\'' && c.peek(1) == quote:
			c.at++
		case b == quote:
			c.at++
			return
		}
	}
}

// plain goes to the end of a text without quotes, which may have several lines.
func (c *counter) plain() {
	for {
		for ; !isBlank(c.peek(0)); c.at++ {
			b := c.data[c.at]
			if b == ':' && isBlank(c.peek(1)) || !c.in(0) && bytes.IndexByte([]byte(",?[]{}"), b) >= 0 {
				return
			}
		}
		for ; c.at < len(c.data) && isBlank(c.data[c.at]); c.at++ {
			if c.data[c.at] == '\n' {
				c.lineStart = c.at + 1
			}
		}
		if c.at == len(c.data) || c.data[c.at] == '#' || c.in(0) && c.column() <= c.indent {
			return
		}
	}
}

// blockText goes to the end of a text after | or >: to the first line that is not further
// to the right than what the text belongs to, or than its first line.
func (c *counter) blockText() {
	header := c.at
	c.toLineEnd()
	least := 0
	for _, b := range c.data[header+1 : min(header+3, c.at)] {
		if b >= '1' && b <= '9' {
			least = max(c.indent, 0) + int(b-'0')
		}
	}
	for c.at < len(c.data) { // at the end of a line
		start := c.at + 1
		text := start
		for text < len(c.data) && c.data[text] == ' ' {
			text++
		}
		if text < len(c.data) && c.data[text] != '\n' && c.data[text] != '\r' {
			if least == 0 {
				least = max(text-start, c.indent+1, 1)
			}
			if text-start < least {
				return
			}
		}
		c.at = start
		c.toLineEnd()
	}
}
