package apiserver

import (
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// These limits bound the time for which one request holds the cluster's lock. The cost of a patch
// grows with the square of its depth, and with the square of the length of its lists.
const (
	// maxDepth is how deep the objects and lists of a body may nest. A CronJob reaches about 20.
	maxDepth = 100
	// maxPatchItems limits the operations of a JSON patch, as kube-apiserver does, and the items of
	// each list in any other patch.
	maxPatchItems = 10_000
)

// checkLimits returns an error if the body is too expensive to process. It needs no lock, and leaves
// syntax errors to the handlers.
func (r *request) checkLimits() error {
	data := r.body
	switch mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); {
	case mediaType == runtime.ContentTypeProtobuf:
		return nil
	case strings.HasSuffix(mediaType, "yaml") && !json.Valid(data):
		if data, _ = yaml.YAMLToJSON(data); len(data) > maxBody { // aliases multiply the size
			return errTooLarge
		}
	}
	depth, items := measure(data)
	if r.Method == http.MethodPatch && items > maxPatchItems {
		return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("a patch may have %d operations, or items in one list, but this one has %d", maxPatchItems, items))
	}
	return checkDepth(depth)
}

func checkDepth(depth int) error {
	if depth > maxDepth {
		return apierrors.NewBadRequest(fmt.Sprintf("objects and lists may be nested %d deep, but these are nested deeper", maxDepth))
	}
	return nil
}

// measure returns the depth of a JSON text and the length of its longest list. It stops as soon as
// the depth exceeds maxDepth.
func measure(data []byte) (depth, items int) {
	var open []int // the number of items so far in each open list, or 0 for an object
	inString := false
	for i := 0; i < len(data) && depth <= maxDepth; i++ {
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
