// Package errlist collects the errors of several operations.
package errlist

import "errors"

// A List holds errors. The zero List is empty.
type List []error

// Add appends err unless it is nil.
func (l *List) Add(err error) {
	if err != nil {
		*l = append(*l, err)
	}
}

// Err returns nil for an empty list, the error itself if there is one, and otherwise all errors
// joined.
func (l List) Err() error {
	if len(l) == 1 {
		return l[0]
	}
	return errors.Join(l...)
}

// Set stores err as the i-th of n results and returns the results. A nil slice stands for n
// successes.
func Set(results []error, n, i int, err error) []error {
	if results == nil {
		results = make([]error, n)
	}
	results[i] = err
	return results
}
