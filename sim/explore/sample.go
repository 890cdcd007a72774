package explore

import "slices"

// callError is the name of the disruption with which package simtest makes a call fail without effect.
const callError = "error"

// callErrorsFirst reorders a queue of cases with one disruption, so that a sample of the given size makes
// each call fail. Each call has error handling of its own, whereas most kills are nearly equal.
//
// One case of each disruption still comes first. If the budget cannot cover all calls, they get half of it.
func callErrorsFirst(queue []caseSpec, budget int) []caseSpec {
	var firstOfEach, callErrors, others []caseSpec
	seen := map[*Disruption]bool{}
	for _, cs := range queue {
		switch d := cs.injections[0].Disruption; {
		case !seen[d]:
			seen[d] = true
			firstOfEach = append(firstOfEach, cs)
		case d.On == EachCall && d.Name == callError:
			callErrors = append(callErrors, cs)
		default:
			others = append(others, cs)
		}
	}
	if len(callErrors) == 0 {
		return queue
	}
	preferred := len(callErrors)
	if room := max(0, budget-len(firstOfEach)); preferred > room {
		preferred = room / 2
	}
	return slices.Concat(firstOfEach, callErrors[:preferred], others, callErrors[preferred:])
}
