package pod

// Add returns the sum of q and other, in the notation of the first one that is
// not zero. A malformed quantity counts as 0.
func (q Quantity) Add(other Quantity) Quantity {
	if q == "" {
		return other
	}
	a, b := q.amount(), other.amount()
	if a.nano.Sign() == 0 {
		a.format = b.format
	}
	a.nano.Add(a.nano, b.nano)
	return a.quantity()
}

// Sub returns q minus other, in the notation of q. A malformed quantity counts
// as 0.
func (q Quantity) Sub(other Quantity) Quantity {
	a := q.amount()
	a.nano.Sub(a.nano, other.amount().nano)
	return a.quantity()
}
