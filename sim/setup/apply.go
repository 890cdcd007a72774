package setup

import (
	"errors"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/strict"
	"github.com/jobsim/jobsim/sim"
)

// ApplyStep parses one entry of a Cluster document's steps, such as {loseNode: east}, and applies
// it to c now. The entry must not have the fields at and chance. name is the file name to use in
// errors. If the step is invalid, or names a node or object that c lacks, ApplyStep returns an
// error and changes nothing.
func ApplyStep(c *sim.Cluster, name string, data []byte) error {
	if c == nil {
		return errors.New("setup: ApplyStep: the cluster is nil")
	}
	d := &decoder{file: name}
	for n := range c.EachObject("Node", "") {
		d.nodes = append(d.nodes, n.GetObjectMeta().Name)
	}
	var actions []action
	err := strict.Read(name, 1, data, "step", func(fields *strict.Decoder, v strict.Value) string {
		d.Decoder = fields
		if verb := verbOf(v); verb != nil {
			actions = append(actions, verb.read(d, d.Object(v, append([]string{verb.name}, verb.with...)...), verb.name))
		} else {
			d.noVerb(v)
		}
		return ""
	})
	if err != nil {
		return err
	}
	if len(actions) != 1 {
		return fmt.Errorf("%shas %d steps; want one, such as {loseNode: east}", document.At(name, 0), len(actions))
	}
	for _, a := range d.aims {
		if c.Object(a.kind, a.namespace, a.name) == nil {
			return fmt.Errorf("%sthere is no %s/%s in namespace %s",
				document.At(name, a.line), strings.ToLower(a.kind), a.name, a.in(""))
		}
	}
	return actions[0](c, "")
}
