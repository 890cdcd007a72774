package kubectl

import (
	"encoding/json"
	"time"

	"github.com/jobsim/jobsim"
)

// nodes defines how kubectl handles Nodes.
var nodes = &resource{
	kind: "Node", apiVersion: "v1", plural: "nodes", aliases: []string{"no"}, clusterScoped: true,
	notSimulated: []string{"describing", "deleting", "watching"}, selectable: selectableOfNodes,
	view: view{
		columns: columnsOf("NAME,STATUS,ROLES,AGE,VERSION,+INTERNAL-IP,+EXTERNAL-IP,+OS-IMAGE,+KERNEL-VERSION,+CONTAINER-RUNTIME"),
		cells:   nodeCells,
	},
}

// nodeFields holds the Node fields that kubectl displays. They are decoded from the object's JSON,
// so that a Cluster can use its own Go type for Nodes.
type nodeFields struct {
	Spec   struct{ Unschedulable bool }
	Status struct {
		Conditions []struct{ Type, Status string }
		NodeInfo   struct{ KubeletVersion string }
	}
}

func nodeOf(o jobsim.Object) (n nodeFields) {
	if text, err := json.Marshal(o); err == nil {
		_ = json.Unmarshal(text, &n) // fields that fail to decode stay empty
	}
	return n
}

// nodeCells returns the table row for a Node (upstream: printNode).
func nodeCells(now time.Time, o jobsim.Object) []string {
	n, status := nodeOf(o), "Unknown"
	for _, c := range n.Status.Conditions {
		switch {
		case c.Type == "Ready" && c.Status == "True":
			status = "Ready"
		case c.Type == "Ready":
			status = "NotReady"
		}
	}
	if n.Spec.Unschedulable {
		status += ",SchedulingDisabled"
	}
	m := o.GetObjectMeta()
	return []string{
		m.Name, status, "<none>", since(now, m.CreationTimestamp), n.Status.NodeInfo.KubeletVersion,
		"<none>", "<none>", "<unknown>", "<unknown>", "<unknown>",
	}
}
