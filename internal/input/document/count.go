package document

import "bytes"

// countValues estimates how many nodes, including keys, the YAML parser would allocate for a
// document. It may overcount slightly. Each scalar counts once, and so does each comment, because
// the parser keeps comments. In an invalid document, it counts at least the nodes before the error.
//
// It tokenizes as go.yaml.in/yaml/v3 does. For rare syntax it may undercount, but it returns at
// least a quarter of the true count; FuzzCountValues checks this.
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

// countSigns returns an upper bound on the node count by counting separators. Every value except
// the first follows a separator. ":" and "?" count twice, because they can also start a mapping.
func countSigns(data []byte) int {
	values := 1
	for _, sign := range []string{"\n", "\r", "\u0085", "\u2028", "\u2029", ",", "[", "{", "-", "#", ":", ":", "?", "?"} {
		values += bytes.Count(data, []byte(sign))
	}
	return values
}

// hasRareBreaks reports whether data contains a byte order mark, or a YAML line break other than LF
// and CRLF.
func hasRareBreaks(data []byte) bool {
	for _, rare := range []string{"\u0085", "\u2028", "\u2029", "\ufeff"} {
		if bytes.Contains(data, []byte(rare)) {
			return true
		}
	}
	return bytes.Count(data, []byte("\r")) != bytes.Count(data, []byte("\r\n"))
}

// counter scans a YAML document token by token and counts its nodes.
type counter struct {
	data      []byte
	at        int
	lineStart int
	flow      []bracket // stack of open flow collections
	values    int
	// indent is the column at which the innermost open block list or mapping starts.
	indent int
	// isDue is true after an indicator such as "-" or ":". The value that follows has already been
	// counted.
	isDue bool
	// keyStart is the offset of the latest value, which becomes a key if a colon follows. keyWasDue
	// is true if a preceding "-" or ":" already counted that value. For a key, that count then
	// stands for the mapping that the key starts.
	keyStart  int
	keyWasDue bool
	// hasProperty is true after an anchor or a tag, which may be the start of a key.
	hasProperty bool
}

// bracket is an open flow collection: a list in [] or a mapping in {}.
type bracket struct {
	open byte
	// hasValue is true once the collection's current item has a colon. A key without a colon, as in
	// {a}, has an implicit null value.
	hasValue bool
}

func (c *counter) column() int { return c.at - c.lineStart }

// peek returns the byte at the given distance ahead, or '\n' past the end of the input.
func (c *counter) peek(ahead int) byte {
	if c.at+ahead < len(c.data) {
		return c.data[c.at+ahead]
	}
	return '\n'
}

func isBlank(b byte) bool { return b == ' ' || b == '\t' || b == '\r' || b == '\n' }

// skipBlanks advances to the next token, and reports whether there is one.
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

// in reports whether the innermost flow collection starts with the given bracket. Pass 0 to test
// for being outside any flow collection.
func (c *counter) in(open byte) bool {
	return c.innermost().open == open
}

func (c *counter) innermost() *bracket {
	if len(c.flow) == 0 {
		return &bracket{}
	}
	return &c.flow[len(c.flow)-1]
}

// token consumes the next token, and counts the nodes that it adds.
func (c *counter) token() {
	inFlow := !c.in(0)
	if !inFlow {
		c.indent = min(c.indent, c.column())
	}
	b := c.data[c.at]
	beforeBlank := isBlank(c.peek(1))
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
		c.isDue = false
		c.keyWasDue = true
		c.at++
	case b == ',':
		c.entryEnds()
		c.due()
	case b == '-' && beforeBlank:
		c.indent = c.column()
		c.due()
	case b == '?' && (beforeBlank || inFlow): // an explicit key: count the mapping, the key and a possibly implicit value
		c.values++
		if !c.isDue {
			c.values++
		}
		c.indent = c.column()
		c.due()
	case b == ':' && (beforeBlank || inFlow):
		c.colon()
	case b == '&' || b == '!':
		c.property()
	case (b == '|' || b == '>') && !inFlow:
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

// due consumes an indicator such as "-" or ":", and counts the value that must follow it.
func (c *counter) due() {
	c.values++
	c.isDue, c.hasProperty = true, false
	c.at++
}

// value counts a YAML node, unless a preceding indicator such as "-" or ":" already counted it.
func (c *counter) value() {
	if !c.hasProperty || c.keyStart < c.lineStart {
		c.keyStart = c.at
	}
	c.keyWasDue = c.isDue
	if !c.isDue {
		c.values++
	}
	c.isDue = false
	c.hasProperty = false
}

// colon handles a ":". If the preceding key starts a new mapping, it counts an extra node for that
// mapping.
func (c *counter) colon() {
	if c.hasProperty { // an anchor or tag on a null key
		c.value()
	}
	inBlock := c.in(0)
	startsMapping := c.in('[') || (inBlock && c.keyWasDue)
	if startsMapping {
		c.values++
	}
	if inBlock {
		c.indent = c.column()
		if c.keyStart >= c.lineStart {
			c.indent = c.keyStart - c.lineStart
		}
	}
	c.innermost().hasValue = true
	c.due()
}

// entryEnds ends an item in [] or {}. It counts the implicit null of a key without a value.
func (c *counter) entryEnds() {
	if c.hasProperty { // an anchor or tag on a null value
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
	if c.data[c.at] == '&' { // an anchor name allows fewer characters than a tag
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

// plain skips an unquoted scalar, which may span several lines.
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

// blockText skips a block scalar (| or >). The scalar ends at the first line that is indented less
// than its first line, or no further than its parent.
func (c *counter) blockText() {
	header := c.at
	c.toLineEnd()
	least := 0
	for _, b := range c.data[header+1 : min(header+3, c.at)] {
		if b >= '1' && b <= '9' {
			least = max(c.indent, 0) + int(b-'0')
		}
	}
	for c.at < len(c.data) { // c.at is at the end of a line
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
