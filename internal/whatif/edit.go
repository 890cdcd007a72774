package whatif

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
	kyaml "sigs.k8s.io/yaml"
)

var errNotEditable = errors.New("the field is in a part that jobsim cannot edit safely, such as an anchor, an alias or a placeholder")

const byteOrderMark = "\ufeff"

// A Manifest is the text of a file in which proposals are made one after the other.
type Manifest struct {
	// Text holds the bytes of the whole file, with its line ends and any byte-order mark.
	Text []byte
}

// Position returns the index of a Job or CronJob among the objects of the file. It finds the first object
// of that kind that starts at or after the line. Unlike a line number, the index stays the same when the
// text is edited.
func (m Manifest) Position(kind string, line int) (int, error) {
	objects, err := objectsIn(m.Text)
	if err != nil {
		return 0, err
	}
	position := slices.IndexFunc(objects, func(o *yaml.Node) bool {
		_, value := lookUp(o, "kind")
		hasKind := value != nil && value.Value == kind
		return hasKind && o.Line >= line
	})
	if position < 0 {
		return 0, errNotEditable
	}
	next := position + 1
	if next < len(objects) && objects[next].Line == objects[position].Line {
		return 0, errors.New("several objects share one line")
	}
	return position, nil
}

// Apply returns the manifest with the proposal's change made in the object at that position; see
// [Manifest.Position]. All other text stays as it is. Apply parses the result again, and fails if anything
// but the proposed field has changed.
func (m Manifest) Apply(position int, p Proposal) (Manifest, error) {
	objects, err := objectsIn(m.Text)
	if err != nil {
		return m, err
	}
	path, value := strings.Split(p.edit.path, "."), p.edit.yaml()
	parentPath, name := splitLast(path)
	parentKey, parent := mappingAt(objects[position], parentPath)
	if parent == nil {
		return m, errNotEditable
	}

	// The parser's columns do not count a byte-order mark.
	text, hasMark := strings.CutPrefix(string(m.Text), byteOrderMark)
	lines := strings.SplitAfter(text, "\n")
	lastValue := parent.Content[len(parent.Content)-1]
	if lastValue.Line > len(lines) {
		// The parser has counted a line end other than \n, such as \r, so its line numbers cannot index lines.
		return m, errNotEditable
	}
	setField(lines, parentKey, parent, name, value)
	if hasMark {
		lines[0] = byteOrderMark + lines[0]
	}

	edited := Manifest{Text: []byte(strings.Join(lines, ""))}
	if !differsOnlyIn(objects, edited.Text, position, path, value) {
		return m, errNotEditable
	}
	return edited, nil
}

// Comment returns the comments above and beside the field that the proposal changes in the object at that position,
// or "" if there are none.
func (m Manifest) Comment(position int, p Proposal) string {
	objects, err := objectsIn(m.Text)
	if err != nil {
		return ""
	}
	parentPath, name := splitLast(strings.Split(p.edit.path, "."))
	_, parent := mappingAt(objects[position], parentPath)
	if parent == nil {
		return ""
	}
	key, value := lookUp(parent, name)
	if key == nil {
		return ""
	}
	return strings.Join(strings.Fields(key.HeadComment+" "+key.LineComment+" "+value.LineComment), " ")
}

// splitLast splits the path of a field into the path of its parent and its own name.
func splitLast(path []string) (parent []string, name string) {
	last := len(path) - 1
	return path[:last], path[last]
}

// mappingAt returns the mapping at a path in the object, and the key whose value it is. The mapping is
// nil if a field on the path is missing, empty or not a mapping.
func mappingAt(object *yaml.Node, path []string) (key, mapping *yaml.Node) {
	mapping = object
	for _, name := range path {
		key, mapping = lookUp(mapping, name)
		isMapping := mapping != nil && mapping.Kind == yaml.MappingNode
		if !isMapping || len(mapping.Content) == 0 {
			return nil, nil
		}
	}
	return key, mapping
}

// setField edits the lines of a file to set the named field in the YAML mapping parent. parentKey is the
// node that introduces that mapping, such as "spec:".
func setField(lines []string, parentKey, parent *yaml.Node, name, value string) {
	_, oldValue := lookUp(parent, name)
	isFlow := parent.Style&yaml.FlowStyle != 0 // the mapping is in braces
	firstKey := parent.Content[0]
	isJSON := isFlow && firstKey.Style == yaml.DoubleQuotedStyle
	if isJSON {
		encoded, _ := kyaml.YAMLToJSON([]byte(value)) // a proposal's value is valid YAML
		name = `"` + name + `"`
		value = string(encoded)
	}
	switch {
	case oldValue != nil:
		replaceScalar(lines, oldValue, value)
	case isFlow:
		addToFlowMapping(lines, parent, name, value)
	default:
		addToBlockMapping(lines, parentKey, parent, name, value)
	}
}

// replaceScalar replaces the text of the node old with value. It changes nothing if old is not a scalar,
// or if it may contain a placeholder such as ${VAR}.
func replaceScalar(lines []string, old *yaml.Node, value string) {
	if old.Kind != yaml.ScalarNode || strings.ContainsAny(old.Value, "${") {
		return
	}
	oldLength := len(old.Value)
	isQuoted := old.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0
	if isQuoted {
		oldLength += len(`""`)
	}
	if oldLength == 0 { // the key had no value, so the node starts right after the colon
		value = " " + value
	}
	before, rest := splitLineAt(lines, old)
	after := rest[min(oldLength, len(rest)):]
	lines[old.Line-1] = before + value + after
}

// addToFlowMapping inserts a field before the first field of a mapping in braces. If the first field
// starts a line, the new field gets a line of its own.
func addToFlowMapping(lines []string, mapping *yaml.Node, name, value string) {
	firstKey := mapping.Content[0]
	before, rest := splitLineAt(lines, firstKey)
	separator := ", "
	if strings.TrimSpace(before) == "" {
		separator = "," + lineEnding(lines) + before
	}
	lines[firstKey.Line-1] = before + name + ": " + value + separator + rest
}

// addToBlockMapping adds the line "name: value" to an indented YAML mapping. key is the node that
// introduces the mapping, such as "spec:". The new line goes right below that key, so that it does not
// separate an existing field from its comment.
func addToBlockMapping(lines []string, key, mapping *yaml.Node, name, value string) {
	lineAbove := key.Line
	_, merged := lookUp(mapping, mergeKey)
	if mergeProvides(merged, name) {
		// In kubectl, a merge key (<<) overrides the fields above it, so the new line must go below it.
		lineAbove = merged.Line
	}
	indent, _ := splitLineAt(lines, mapping.Content[0])
	// Appending to the line above keeps the indexes of the other lines. The parser counts lines from 1.
	lines[lineAbove-1] += indent + name + ": " + value + lineEnding(lines)
}

// splitLineAt splits the line on which a node starts into the text before the node and the rest.
func splitLineAt(lines []string, n *yaml.Node) (before, rest string) {
	runes := []rune(lines[n.Line-1]) // the parser counts lines and characters from 1
	column := min(n.Column-1, len(runes))
	return string(runes[:column]), string(runes[column:])
}

// lineEnding returns "\r\n" if the first line ends with it, and otherwise "\n".
func lineEnding(lines []string) string {
	if strings.HasSuffix(lines[0], "\r\n") {
		return "\r\n"
	}
	return "\n"
}

// differsOnlyIn reports whether an edit of a file has set one field and changed nothing else. It compares
// the objects from before the edit with the text after the edit. The object at the given position must
// now have the value at the path.
func differsOnlyIn(objects []*yaml.Node, text []byte, position int, path []string, value string) bool {
	edited, err := objectsIn(text)
	if err != nil || len(edited) != len(objects) {
		return false
	}
	if isOverridden(edited[position], path) { // a YAML merge key would undo the edit
		return false
	}
	var valueDocument yaml.Node
	if err := yaml.Unmarshal([]byte(value), &valueDocument); err != nil {
		return false
	}
	for i := range objects {
		want := plainValue(objects[i])
		if i == position {
			want.set(path, plainValue(valueDocument.Content[0]))
		}
		if !reflect.DeepEqual(want, plainValue(edited[i])) {
			return false
		}
	}
	return true
}

// mergeKey includes the fields of other mappings in a mapping.
const mergeKey = "<<"

// isOverridden reports whether a field on the path is followed by a YAML merge key (<<) that sets the
// same field. The YAML specification then prefers the explicit field, but kubectl prefers whichever comes
// last.
func isOverridden(n *yaml.Node, path []string) bool {
	for _, name := range path {
		key, value := lookUp(n, name)
		if key == nil {
			return false
		}
		fromKeyOn := n.Content[slices.Index(n.Content, key):]
		for pair := range slices.Chunk(fromKeyOn, 2) { // keys and values alternate
			laterKey, laterValue := pair[0], pair[1]
			if laterKey.Value == mergeKey && mergeProvides(laterValue, name) {
				return true
			}
		}
		n = value
	}
	return false
}

// mergeProvides reports whether a YAML merge key (<<) brings in the named field. merged is the value of
// that key, or nil if there is no such key.
func mergeProvides(merged *yaml.Node, name string) bool {
	switch {
	case merged == nil:
		return false
	case merged.Kind == yaml.AliasNode:
		return mergeProvides(merged.Alias, name)
	case merged.Kind == yaml.SequenceNode:
		return slices.ContainsFunc(merged.Content, func(item *yaml.Node) bool { return mergeProvides(item, name) })
	}
	key, _ := lookUp(merged, name)
	_, nested := lookUp(merged, mergeKey)
	return key != nil || mergeProvides(nested, name)
}

// A tree is a YAML value without its layout. Each alias is a copy of its anchor's value.
type tree struct {
	scalar string
	items  []tree
	fields map[string]tree
}

// set sets the field at the path. The field's parent must exist.
func (t tree) set(path []string, value tree) {
	parentPath, name := splitLast(path)
	parent := t
	for _, step := range parentPath {
		parent = parent.fields[step]
	}
	parent.fields[name] = value
}

// plainValue converts a YAML node into a tree, which has no comments, layout or aliases. The recursion is
// bounded, because the loader has already rejected files whose aliases expand too far.
func plainValue(n *yaml.Node) tree {
	var t tree
	switch n.Kind {
	case yaml.AliasNode:
		return plainValue(n.Alias)
	case yaml.MappingNode:
		t.fields = map[string]tree{}
		for pair := range slices.Chunk(n.Content, 2) { // keys and values alternate
			key, value := pair[0], pair[1]
			t.fields[key.Value] = plainValue(value)
		}
	case yaml.SequenceNode:
		for _, item := range n.Content {
			t.items = append(t.items, plainValue(item))
		}
	default:
		t.scalar = n.ShortTag() + " " + n.Value
	}
	return t
}

// objectsIn parses a YAML file and returns one node for each Kubernetes object. A document with a field
// "items", such as a List, contributes its items instead of itself.
func objectsIn(text []byte) ([]*yaml.Node, error) {
	if !utf8.Valid(text) { // a diff of the decoded text would not apply to the file
		return nil, errors.New("the file is not in UTF-8")
	}
	var objects []*yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		err := decoder.Decode(&document)
		if err == io.EOF {
			return objects, nil
		}
		if err != nil {
			return nil, errors.New("the file as a whole is not valid YAML")
		}
		root := document.Content[0]
		if _, items := lookUp(root, "items"); items != nil {
			objects = append(objects, items.Content...)
		} else {
			objects = append(objects, root)
		}
	}
}

// lookUp returns the key and the value of the named field in the YAML mapping n. If the field occurs
// twice, the last one wins. Both results are nil if n is not a mapping or lacks the field.
func lookUp(n *yaml.Node, name string) (key, value *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		return nil, nil
	}
	for pair := range slices.Chunk(n.Content, 2) { // keys and values alternate
		if pair[0].Value == name {
			key, value = pair[0], pair[1]
		}
	}
	return key, value
}
