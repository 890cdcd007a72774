package podrules

// SuccessesNeeded returns how many indexes must succeed to meet a rule. listed is the number of its
// succeededIndexes, or 0 if it has none. count is its succeededCount.
func SuccessesNeeded(listed int, count *int32) int {
	if count == nil || listed > 0 && listed < int(*count) {
		return listed
	}
	return int(*count)
}
