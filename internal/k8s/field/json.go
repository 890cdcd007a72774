package field

import (
	"encoding/json"
	"fmt"
	"strings"
)

// JSON returns v as one line of JSON for people to read, or the error if v cannot be encoded.
func JSON(v any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return fmt.Sprintf("{%v}", err)
	}
	return strings.TrimSuffix(b.String(), "\n")
}
