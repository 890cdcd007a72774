package scenario

import "slices"

// Shrink minimizes a failing random scenario. It regenerates the scenario with one feature fewer at a time, for as long
// as fails reports true, and returns the smallest scenario that failed.
func Shrink(s *Scenario, fails func(*Scenario) bool) *Scenario {
	for again := true; again; {
		again = false
		for _, name := range s.Features {
			smaller := s.regenerate(append(slices.Clone(s.Without), name))
			if fails(smaller) {
				s = smaller
				again = true
				break
			}
		}
	}
	return s
}
