package kubectl

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// A Cell is the value of one column in a row of kubectl get.
type Cell struct {
	// Heading is the heading of the column, such as "NOMINATED NODE".
	Heading string
	// Wide is true if the column is printed only with -o wide.
	Wide bool
	// Text is the value. It is neither shortened nor escaped.
	Text string
}

// Cells returns the row that kubectl get -o wide shows for an object, with ages as of the given
// time. It returns nil if the object is nil.
func Cells(now time.Time, o jobsim.Object) []Cell {
	if field.IsNil(o) {
		return nil
	}
	v := resourceOf(o).view
	if v.columns == nil {
		v = genericView
	}
	texts, cells := v.cells(now, o), make([]Cell, len(v.columns))
	for i, c := range v.columns {
		cells[i] = Cell{Heading: c.header, Wide: c.wide, Text: texts[i]}
	}
	return cells
}
