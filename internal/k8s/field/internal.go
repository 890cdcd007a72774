package field

import (
	"encoding/json"
	"reflect"
	"strconv"

	"github.com/jobsim/jobsim"
)

// Internal formats a value as the API server prints its internal types: with Go field names at
// every level, and including empty fields. Label selectors keep their manifest field names, because
// all API versions share that type.
type Internal struct {
	// Value is the jobsim value to format. A nil pointer is shown as null.
	Value any
}

// MarshalJSON returns the internal form.
func (i Internal) MarshalJSON() ([]byte, error) {
	return appendInternal(nil, reflect.ValueOf(i.Value))
}

func appendInternal(text []byte, v reflect.Value) ([]byte, error) {
	switch {
	case v.Type() == reflect.TypeFor[*jobsim.LabelSelector](), v.Kind() == reflect.Struct && v.Type().Implements(reflect.TypeFor[json.Marshaler]()):
	case v.Kind() == reflect.Pointer && !v.IsNil():
		return appendInternal(text, v.Elem())
	case v.Kind() == reflect.Slice && !v.IsNil():
		return appendEach(text, '[', ']', v.Len(), func(text []byte, i int) ([]byte, error) { return appendInternal(text, v.Index(i)) })
	case v.Kind() == reflect.Struct:
		return appendEach(text, '{', '}', v.NumField(), func(text []byte, i int) ([]byte, error) {
			return appendInternal(append(strconv.AppendQuote(text, v.Type().Field(i).Name), ':'), v.Field(i))
		})
	}
	plain, err := json.Marshal(v.Interface())
	return append(text, plain...), err
}

// appendEach appends n comma-separated elements, enclosed in the brackets from and to.
func appendEach(text []byte, from, to byte, n int, element func([]byte, int) ([]byte, error)) (_ []byte, err error) {
	text = append(text, from)
	for i := range n {
		if i > 0 {
			text = append(text, ',')
		}
		if text, err = element(text, i); err != nil {
			return nil, err
		}
	}
	return append(text, to), nil
}
