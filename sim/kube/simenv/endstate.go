package simenv

import (
	"context"
	"fmt"
	"regexp"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/dynamic"
)

// An objectState says what became of an object that the operator has changed.
type objectState struct {
	ref
	hasGeneratedName bool // whether the server chose the name
	creations        int  // how often the operator created the object
	deleted          bool // whether the operator deleted the object
	// fields holds the comparable values at the end by their paths, or is nil if the object does not exist.
	fields map[string]string
}

// exists reports whether the object exists at the end of the run.
func (o *objectState) exists() bool { return o.fields != nil }

// isAbsentByOperator reports whether the object does not exist, and the operator is responsible for that.
// The cluster deletes Jobs and pods by itself, so they count only if the operator has deleted them.
func (o *objectState) isAbsentByOperator() bool {
	if o.exists() {
		return false
	}
	return o.deleted || !o.isSimulated()
}

// An endState holds objects in the order in which the operator first changed them.
type endState []*objectState

// find returns the given object in state, or nil if state does not hold it.
func find(state endState, object ref) *objectState {
	for _, o := range state {
		if o.ref == object {
			return o
		}
	}
	return nil
}

// readEndState reads the fields of the objects that the operator has changed in this run, and returns
// these objects. It adds the objects that the operator has changed only in the undisturbed run, if they exist.
func readEndState(c dynamic.Interface, changed, undisturbed endState) (endState, error) {
	var state endState
	for _, o := range changed {
		if err := o.readFields(c); err != nil {
			return nil, err
		}
		state = append(state, o)
	}
	for _, other := range undisturbed {
		if find(changed, other.ref) != nil {
			continue
		}
		o := &objectState{ref: other.ref}
		if err := o.readFields(c); err != nil {
			return nil, err
		}
		// An absent object is left out, because its counterpart in this run may have another name.
		if o.exists() {
			state = append(state, o)
		}
	}
	return state, nil
}

// readFields gets the object from the API server and sets its fields. It does nothing if the object does not exist.
func (o *objectState) readFields(c dynamic.Interface) error {
	resource := c.Resource(o.GroupVersionResource).Namespace(o.namespace)
	stored, err := resource.Get(context.Background(), o.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return err
	}
	o.setFields(stored.Object)
	return nil
}

// isSimulated reports whether the cluster writes the object's status, and may delete the object.
func (r ref) isSimulated() bool {
	isPod := r.Group == "" && r.Resource == "pods"
	return isPod || r.Group == "batch"
}

var (
	// bookkeeping matches the paths of the fields that say nothing about the result of a run.
	bookkeeping = regexp.MustCompile(`^metadata\.(name|namespace|generation|managedFields)$|\.(resourceVersion|observedGeneration|message)$`)
	// disrupted matches the fields of Jobs and pods that Kubernetes or a disruption sets.
	disrupted = regexp.MustCompile(`^(status|spec\.nodeName|spec\.ttlSecondsAfterFinished)$`)
	timeField = regexp.MustCompile(`(Time|Timestamp|At|[dD]uration)$`)
	timeValue = regexp.MustCompile(timePattern)
	uidValue  = regexp.MustCompile(uidPattern)
)

// mask replaces the times and UIDs in a string.
func mask(s string) string {
	s = timeValue.ReplaceAllString(s, "<time>")
	return uidValue.ReplaceAllString(s, "<uid>")
}

// setFields sets o.fields to the comparable values in the object's unstructured content.
func (o *objectState) setFields(content map[string]any) {
	o.fields = map[string]string{}
	for name, value := range content {
		o.addField(name, value)
	}
}

// addField adds a value to o.fields. For a map or a list, it adds each value inside it. It leaves out
// or masks the values that may differ between two runs with the same result.
func (o *objectState) addField(path string, value any) {
	isSetByCluster := o.isSimulated() && disrupted.MatchString(path)
	if isSetByCluster || bookkeeping.MatchString(path) {
		return
	}
	switch value := value.(type) {
	case nil: // null counts as unset
	case map[string]any:
		for name, inner := range value {
			o.addField(path+"."+name, inner)
		}
	case []any:
		for i, key := range itemKeys(value) {
			o.addField(path+"["+key+"]", value[i])
		}
	default:
		text := fmt.Sprintf("%#v", value)
		if timeField.MatchString(path) {
			text = "set" // only the presence of a time is compared
		}
		o.fields[path] = mask(text)
	}
}

// itemKeys returns what identifies each item of a list regardless of the order: its name, its type as
// for a condition, or the string itself. If none of these is unique, the keys are the indexes.
func itemKeys(list []any) []string {
	for _, field := range []string{"name", "type"} {
		if keys, ok := uniqueKeys(list, field); ok {
			return keys
		}
	}
	indexes := make([]string, len(list))
	for i := range list {
		indexes[i] = strconv.Itoa(i)
	}
	return indexes
}

// uniqueKeys returns a key for each item: the given field of a map, or the item itself if it is a string.
// It reports false if an item has no key, or if two items have the same key.
func uniqueKeys(list []any, field string) ([]string, bool) {
	var keys []string
	seen := map[string]bool{}
	for _, item := range list {
		var key string
		switch item := item.(type) {
		case string:
			key = item
		case map[string]any:
			key, _ = item[field].(string)
		}
		key = mask(key)
		if key == "" || seen[key] {
			return nil, false
		}
		seen[key] = true
		keys = append(keys, key)
	}
	return keys, true
}
