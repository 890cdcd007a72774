package httpapi

import (
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// These limits bound the time for which one request holds the cluster's lock. The cost of a patch
// grows with the square of its depth, and with the square of the length of its lists.
const (
	// maxDepth limits the nesting of objects and lists in a request body. A CronJob nests about 20 levels deep.
	maxDepth = 100
	// maxStoredDepth limits how deep a stored object may nest, because repeated patches can each add levels. It exceeds
	// maxDepth to leave room for managedFields.
	maxStoredDepth = 2 * maxDepth
	// maxPatchItems limits the number of operations in a JSON patch, as kube-apiserver does. In other types of patch,
	// it limits the length of each list.
	maxPatchItems = 10_000
)

// checkLimits returns an error if the request body is too large, too deeply nested or has too many patch items. It does
// not need the cluster's lock, and does not report syntax errors.
func (r *request) checkLimits() error {
	data := r.body
	mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	switch {
	case mediaType == runtime.ContentTypeProtobuf:
		return nil
	case strings.HasSuffix(mediaType, "yaml") && !json.Valid(data):
		data, _ = yaml.YAMLToJSON(data)
		if len(data) > maxBody { // YAML aliases can multiply the size
			return errTooLarge
		}
	}
	depth, items := measure(data, maxDepth)
	if r.Method == http.MethodPatch && items > maxPatchItems {
		return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("a patch may have %d operations, or items in one list, but this one has %d", maxPatchItems, items))
	}
	isJSONPatch := mediaType == string(types.JSONPatchType)
	if depth > maxDepth || (isJSONPatch && pathDepth(data) > maxDepth) {
		return tooDeep(maxDepth)
	}
	return nil
}

func tooDeep(limit int) error {
	return apierrors.NewBadRequest(fmt.Sprintf("the request nests objects and lists too deep: the limit is %d levels", limit))
}

// pathDepth returns how many levels of nesting a JSON patch can add to an object. It sums the levels that move and copy
// operations add, because each operation can push the result of the previous one deeper.
func pathDepth(patch []byte) int {
	operations, _ := objects.DecodePatch(patch)
	longest, moved := 0, 0
	for _, op := range operations {
		path, _ := op.Path()
		longest = max(longest, strings.Count(path, "/"))
		if from, err := op.From(); err == nil {
			moved += max(0, strings.Count(path, "/")-strings.Count(from, "/"))
		}
	}
	return longest + moved
}

// measure returns the depth of a JSON text and the length of its longest list. It stops as soon as
// the depth exceeds the limit.
func measure(data []byte, limit int) (depth, items int) {
	var open []int // the number of items so far in each open list, or 0 for an object
	inString := false
	for i := 0; i < len(data) && depth <= limit; i++ {
		switch c, last := data[i], len(open)-1; {
		case c == '"':
			inString = !inString
		case inString && c == '\\':
			i++
		case inString:
		case c == '{':
			open = append(open, 0)
		case c == '[':
			open = append(open, 1)
		case last < 0:
		case c == '}' || c == ']':
			open = open[:last]
		case c == ',' && open[last] > 0:
			open[last]++
			items = max(items, open[last])
		}
		depth = max(depth, len(open))
	}
	return depth, items
}
