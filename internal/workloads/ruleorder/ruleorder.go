// Package ruleorder lets the Jobs of several manifests share one workload.Script, although each Job
// tries the rules in its own order. Package rulescope decides that order.
//
// The type parameter A is always workload.Attempt, which this package cannot import.
package ruleorder

import "slices"

// A Ranking orders the rules of one input for each container. It numbers the rules as they were read.
// The caller must not modify the lists.
type Ranking[A any] interface {
	// Own returns the rules that the attempt's container tries first.
	Own(attempt A) []int
	// Borrowed returns the rules that the container tries if none of its own rules applies.
	Borrowed(attempt A) []int
}

// A Rank ties a rule to its input. It is zero for a rule that keeps its place in the Script.
type Rank[A any] struct {
	// Ranking is shared by all rules of the input.
	Ranking Ranking[A]
	// Number counts the rules that were read before this one.
	Number int
}

// An Order holds the steps in which a container tries the rules of a Script. Users may add, remove
// and copy rules after loading, so a rule's position in the Script can differ from its number.
type Order[A any] []step[A]

// A step is either a single rule without a Rank, or all rules of one Ranking.
type step[A any] struct {
	position int
	ranking  Ranking[A]
	// positions holds the positions of the ranking's rules, by their numbers.
	positions [][]int
}

// Of returns the Order of the rules, or nil if none of them has a Rank. The rules of a Ranking are
// tried together, at the position of the first.
func Of[R, A any](rules []R, rankOf func(R) Rank[A]) (o Order[A]) {
	if !slices.ContainsFunc(rules, func(r R) bool { return rankOf(r).Ranking != nil }) {
		return nil
	}
	stepOf := map[Ranking[A]]int{}
	for position, r := range rules {
		rank := rankOf(r)
		if rank.Ranking == nil {
			o = append(o, step[A]{position: position})
			continue
		}
		if _, ok := stepOf[rank.Ranking]; !ok {
			stepOf[rank.Ranking] = len(o)
			o = append(o, step[A]{ranking: rank.Ranking})
		}
		o[stepOf[rank.Ranking]].add(rank.Number, position)
	}
	return o
}

func (s *step[A]) add(number, position int) {
	for len(s.positions) <= number {
		s.positions = append(s.positions, nil)
	}
	s.positions[number] = append(s.positions[number], position)
}

// Each calls yield with the position of each rule that the attempt's container tries, until yield
// returns false.
func (o Order[A]) Each(attempt *A, yield func(position int) bool) {
	for i := range o {
		if !o[i].each(attempt, yield) {
			return
		}
	}
}

func (s *step[A]) each(attempt *A, yield func(position int) bool) (goesOn bool) {
	if s.ranking == nil {
		return yield(s.position)
	}
	return s.eachOf(s.ranking.Own(*attempt), yield) && s.eachOf(s.ranking.Borrowed(*attempt), yield)
}

func (s *step[A]) eachOf(numbers []int, yield func(position int) bool) (goesOn bool) {
	for _, number := range numbers {
		if number >= len(s.positions) { // the user has removed the rule
			continue
		}
		for _, position := range s.positions[number] {
			if !yield(position) {
				return false
			}
		}
	}
	return true
}
