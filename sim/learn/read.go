package learn

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/pod"
)

// Read parses pods from the output of kubectl get pods -o json or -o yaml. data holds one or
// more Pod, PodList or List documents. Objects of other kinds and unknown fields are ignored.
// name is used in errors and may be empty.
func Read(name string, data []byte) ([]*pod.Pod, error) {
	r := reader{}
	var err error
	if first := bytes.TrimLeft(data, " \t\r\n\uFEFF"); len(first) > 0 && first[0] == '{' {
		err = r.json(first)
	} else {
		err = r.yaml(data)
	}
	if err == nil && len(r.pods) == 0 {
		err = errors.New("there is no pod: want what kubectl get pods -o json prints")
	}
	if err != nil && name != "" {
		err = fmt.Errorf("%s%w", document.At(name, 0), err)
	}
	if err != nil {
		return nil, err
	}
	return r.pods, nil
}

// reader collects pods.
type reader struct{ pods []*pod.Pod }

// json reads values one after the other: a long list is not bounded in size, as YAML is.
func (r *reader) json(data []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	for {
		var raw json.RawMessage
		err := decoder.Decode(&raw)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = r.object(raw, "")
		}
		if err != nil {
			return err
		}
	}
}

func (r *reader) yaml(data []byte) error {
	for value, bad := range document.Read(data) {
		if bad != nil {
			return fmt.Errorf("line %d: %s", bad.Line, bad.Problem())
		}
		if value.Node.Kind == document.Null {
			continue
		}
		if err := r.object(value.Node.JSON(), ""); err != nil {
			return fmt.Errorf("line %d: %w", value.Line, err)
		}
	}
	return nil
}

// object reads a pod or a list. The items of a list may leave out their kind where the
// list says it.
func (r *reader) object(raw json.RawMessage, kind string) error {
	var head struct {
		APIVersion string            `json:"apiVersion"`
		Kind       string            `json:"kind"`
		Items      []json.RawMessage `json:"items"`
	}
	if err := json.Unmarshal(raw, &head); err != nil {
		return err
	}
	if head.Kind == "" {
		head.Kind = kind
	}
	if head.Kind != "List" && !apikinds.InGroupOf(pod.APIVersion, head.APIVersion, head.Kind) {
		return nil
	}
	switch head.Kind {
	case pod.Kind:
		p := &pod.Pod{}
		if err := json.Unmarshal(raw, p); err != nil {
			return fmt.Errorf("%s: %w", pod.Kind, err)
		}
		r.pods = append(r.pods, p)
	case "PodList":
		return r.items(head.Items, pod.Kind)
	case "List":
		return r.items(head.Items, "")
	}
	return nil
}

func (r *reader) items(items []json.RawMessage, kind string) error {
	for i, item := range items {
		if err := r.object(item, kind); err != nil {
			return fmt.Errorf("items[%d]: %w", i, err)
		}
	}
	return nil
}
