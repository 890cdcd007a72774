package kubectl

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"text/template"

	"github.com/jobsim/jobsim"
)

// templateFunctions holds the extra functions that kubectl makes available in -o go-template.
var templateFunctions = template.FuncMap{
	"exists": func(item any, keys ...string) bool {
		for _, key := range keys {
			fields, _ := item.(map[string]any)
			value, ok := fields[key]
			if !ok {
				return false
			}
			item = value
		}
		return true
	},
	"base64decode": func(text string) (string, error) {
		data, err := base64.StdEncoding.DecodeString(text)
		return string(data), err
	},
}

// writeTemplate prints objects for -o go-template. It executes the template on the only object if
// single is true, and on a List otherwise.
func writeTemplate(w io.Writer, objects []jobsim.Object, text string, single bool) error {
	t, err := template.New("output").Funcs(templateFunctions).Parse(text)
	if err != nil {
		return errorf("error parsing template %s, %w", text, err)
	}
	document, err := documentOf(objects, single)
	if err != nil {
		return err
	}
	raw, err := json.Marshal(document)
	if err != nil {
		return err
	}
	var plain any // decode again so that numbers are float64, as in kubectl's templates
	if err := json.Unmarshal(raw, &plain); err != nil {
		return err
	}
	if err := t.Execute(w, plain); err != nil {
		return failedf("error executing template %q: %w", text, err)
	}
	return nil
}
