package scenario

import "slices"

// Shrink removes features one at a time while the scenario still fails, and returns the result.
func Shrink(s *Scenario, fails func(*Scenario) bool) *Scenario {
	for again := true; again; {
		again = false
		for _, name := range s.Features {
			smaller := s.again(append(slices.Clone(s.Without), name))
			if fails(smaller) {
				s, again = smaller, true
				break
			}
		}
	}
	return s
}
