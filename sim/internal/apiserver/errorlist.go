package apiserver

import "errors"

// Errors collects the errors of several requests or checks. The zero value is empty.
type Errors []error

// Add appends err unless it is nil.
func (l *Errors) Add(err error) {
	if err != nil {
		*l = append(*l, err)
	}
}

// Err returns nil for an empty list, the error itself if there is one, and otherwise all errors
// joined.
func (l Errors) Err() error {
	if len(l) == 1 {
		return l[0]
	}
	return errors.Join(l...)
}

// SetError stores err as the i-th of n results and returns the results. A nil slice stands for n
// successes.
func SetError(results []error, n, i int, err error) []error {
	if results == nil {
		results = make([]error, n)
	}
	results[i] = err
	return results
}
