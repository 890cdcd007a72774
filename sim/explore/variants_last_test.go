package explore

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

func TestVariantsThatRunLastKeepTheSample(t *testing.T) {
	for seed := range uint64(10) {
		casesWith := func(variants ...string) (names []string) {
			s := Search{Seed: seed, Budget: 3 + 4*int(seed), Depth: 1 + int(seed%2), Run: func(trial *Trial) error {
				hidden.Set(trial, variants)
				c, err := sim.New(trial.Config(sim.Config{}))
				if err != nil {
					return err
				}
				return errors.Join(c.Create(job.New("pay", "pay:1")), c.Run())
			}}
			hidden.Set(&s, tuning{Variants: map[string]string{"again": ""}, RunsVariantsLast: true})
			report, err := s.Explore(t.Context())
			require.NoError(t, err)
			for _, r := range report.Results {
				names = append(names, r.Case)
			}
			return names
		}
		plain := casesWith()
		variants := strings.Fields(strings.Join(plain[1:], "+again ") + "+again")
		assert.Equal(t, slices.Concat(plain, variants), casesWith("again"))
	}
}
