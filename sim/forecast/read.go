package forecast

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/sim/internal/history"
)

const howToExport = "use the output of kubectl get jobs,pods -o yaml or -o json"

// Read parses the Jobs, CronJobs and pods in the output of kubectl get -o yaml or -o json, with
// their status. It ignores other kinds and unknown fields. The name is used in errors.
func Read(name string, data []byte) ([]jobsim.Object, error) {
	var objects []jobsim.Object
	for value, bad := range document.Read(data) {
		if bad != nil {
			return nil, fmt.Errorf("%s%s; %s", document.At(name, bad.Line), bad.Problem(), howToExport)
		}
		if value.Node.Kind == document.Null {
			continue
		}
		var err error
		if objects, err = appendObjects(objects, value.Node.JSON(), ""); err != nil {
			return nil, fmt.Errorf("%s%w", document.At(name, value.Line), err)
		}
	}
	return objects, nil
}

// appendObjects appends an object, or the items of a list. The kind applies if raw has none.
func appendObjects(objects []jobsim.Object, raw []byte, kind string) ([]jobsim.Object, error) {
	head := struct {
		APIVersion, Kind string
		Items            []json.RawMessage
	}{Kind: kind}
	if err := json.Unmarshal(raw, &head); err != nil || head.Kind == "" && head.Items == nil {
		return nil, fmt.Errorf("not a Kubernetes object: %s", howToExport)
	}
	known := history.KindOf(head.Kind)
	if known == nil || !apikinds.InGroupOf(known.APIVersion, head.APIVersion, head.Kind) {
		var err error
		for i, item := range head.Items {
			if objects, err = appendObjects(objects, item, strings.TrimSuffix(head.Kind, "List")); err != nil {
				return nil, fmt.Errorf("items[%d]: %w", i, err)
			}
		}
		return objects, nil
	}
	o := known.NewObject()
	if err := json.Unmarshal(raw, o); err != nil {
		return nil, fmt.Errorf("%s: %w", head.Kind, err)
	}
	*o.GetTypeMeta() = jobsim.TypeMeta{APIVersion: known.APIVersion, Kind: known.Name}
	return append(objects, o), nil
}
