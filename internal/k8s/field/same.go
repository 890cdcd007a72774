package field

// SameErrors reports whether two lists of call results are equal element by element, according to
// [SameError]. A missing element counts as nil, meaning success.
func SameErrors(a, b []error, as ...func(error) bool) bool {
	for i := range max(len(a), len(b)) {
		if !SameError(ResultAt(a, i), ResultAt(b, i), as...) {
			return false
		}
	}
	return true
}

// ResultAt returns errs[i], or nil if i is past the end.
func ResultAt(errs []error, i int) error {
	if i >= len(errs) {
		return nil
	}
	return errs[i]
}

// SameError reports whether two errors are both nil, or have the same message and the same result
// for each predicate in as.
func SameError(a, b error, as ...func(error) bool) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	for _, is := range as {
		if is(a) != is(b) {
			return false
		}
	}
	return a.Error() == b.Error()
}
