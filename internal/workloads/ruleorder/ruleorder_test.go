package ruleorder

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

type fixed struct{ own, borrowed []int }

func (f *fixed) Own(string) []int      { return f.own }
func (f *fixed) Borrowed(string) []int { return f.borrowed }

func TestOrder(t *testing.T) {
	type ranks = []Rank[string]
	a, b := &fixed{own: []int{2}, borrowed: []int{0, 1}}, &fixed{own: []int{1}}
	orderOf := func(rules ranks) Order[string] { return Of(rules, func(r Rank[string]) Rank[string] { return r }) }
	for name, test := range map[string]struct {
		rules ranks
		want  []int
	}{
		"as it was read":   {ranks{{a, 0}, {a, 1}, {a, 2}}, []int{2, 0, 1}},
		"added rules":      {ranks{{}, {a, 0}, {a, 1}, {}, {a, 2}}, []int{0, 4, 1, 2, 3}},
		"removed rules":    {ranks{{a, 1}}, []int{0}},
		"a copied rule":    {ranks{{a, 0}, {a, 2}, {a, 2}}, []int{1, 2, 0}},
		"a rule not tried": {ranks{{b, 0}, {b, 1}}, []int{1}},
		"two inputs":       {ranks{{b, 0}, {b, 1}, {a, 0}, {a, 2}}, []int{1, 3, 2}},
	} {
		for stop := 1; stop <= len(test.want)+1; stop++ {
			var got []int
			orderOf(test.rules).Each(new(""), func(position int) bool {
				got = append(got, position)
				return len(got) < stop
			})
			assert.Equal(t, test.want[:min(stop, len(test.want))], got, name)
		}
	}
	assert.Nil(t, orderOf(ranks{{}, {}}))
}
