package document

import (
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// Duplicate is a key that an object has more than once.
type Duplicate struct {
	// Path is the path of the key, such as spec.backoffLimit.
	Path string
	// Line is the line of the repetition.
	Line int
}

// DropDuplicates keeps only the last value of each repeated key, in n and below it, as kubectl
// does. It returns the first hundred repetitions.
func (n *Node) DropDuplicates() []Duplicate {
	var d deduplicator
	d.visit(n)
	return d.found
}

// deduplicator walks a document and removes duplicate keys. The elements of path have the form
// ".name" or "[index]".
type deduplicator struct {
	path  []string
	found []Duplicate
}

func (d *deduplicator) visit(n *Node) {
	for i, item := range n.Items {
		if item.Kind >= List {
			d.visitAt("["+strconv.Itoa(i)+"]", item)
		}
	}
	if len(n.Fields) > 1 {
		d.drop(n)
	}
	for _, f := range n.Fields {
		if f.Value.Kind >= List {
			d.visitAt("."+f.Name, f.Value)
		}
	}
}

func (d *deduplicator) visitAt(element string, n *Node) {
	d.path = append(d.path, element)
	d.visit(n)
	d.path = d.path[:len(d.path)-1]
}

// drop removes the duplicate keys of the object n.
func (d *deduplicator) drop(n *Node) {
	last := map[string]int{}
	for i, f := range n.Fields {
		if earlier, ok := last[f.Name]; ok {
			n.Fields[earlier].Value = nil
			if len(d.found) < legible.MaxItems {
				path := strings.Join(legible.Each(d.path, legible.Line), "") + "." + f.Name
				d.found = append(d.found, Duplicate{legible.Short(strings.TrimPrefix(path, "."), legible.MaxText), f.Line})
			}
		}
		last[f.Name] = i
	}
	n.Fields = slices.DeleteFunc(n.Fields, func(f Field) bool { return f.Value == nil })
}
