package patch

import (
	"encoding/json"
	"fmt"
	"slices"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
)

// These are the API server's limits on the number of operations and the total bytes copied in a
// JSON patch (upstream: maxJSONPatchOperations, and JSONPatchMaxCopyBytes of the server's Config).
const (
	maxOperations = 10_000
	maxCopied     = 3 << 20
)

// Operate returns an object with a JSON patch applied, using the same library as the API server. If
// any operation or test fails, the whole patch is rejected.
func Operate(current map[string]any, operations jsonpatch.Patch) (changed map[string]any, err error) {
	if n := len(operations); n > maxOperations {
		message := fmt.Sprintf("The allowed maximum operations in a JSON patch is %d, got %d", maxOperations, n)
		return nil, &Error{Reason: "RequestEntityTooLarge", Message: message}
	}
	defer func() {
		if value := recover(); value != nil { // the library panics on some patches
			err = fmt.Errorf("invalid patch: %v", value)
		}
		if err != nil {
			changed = nil
			err = &Error{Reason: "Invalid", Message: err.Error()}
		}
	}()
	text, err := json.Marshal(current)
	if err != nil {
		return nil, err
	}
	if text, err = apply(operations, text); err != nil {
		return nil, err
	}
	err = Decode(text, &changed)
	return changed, err
}

// apply applies a JSON patch, running each copy operation separately to enforce maxCopied. It
// cannot use the library's own limit, which is a global variable shared with other importers.
func apply(operations jsonpatch.Patch, text []byte) ([]byte, error) {
	for copied := 0; len(operations) > 0; {
		n := 1 + slices.IndexFunc(operations, func(o jsonpatch.Operation) bool { return o.Kind() == "copy" })
		if n == 0 {
			return operations.Apply(text)
		}
		before, err := operations[:n-1].Apply(text)
		if err != nil {
			return nil, err
		}
		if text, err = operations[n-1 : n].Apply(before); err != nil {
			return nil, err
		}
		if copied += max(0, len(text)-len(before)); copied > maxCopied {
			return nil, jsonpatch.NewAccumulatedCopySizeError(maxCopied, int64(copied))
		}
		operations = operations[n:]
	}
	return text, nil
}
