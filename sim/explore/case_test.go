package explore

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCaseNamesSurviveParsing(t *testing.T) {
	for _, c := range []struct{ name, want string }{
		{"none", "none"},
		{"ignore-sigterm", "ignore-sigterm"},
		{"oom@0s", "oom@0s"},
		{"oom@90s", "oom@1m30s"},
		{"oom@1h0m0s", "oom@1h"},
		{"oom@step2", "oom@step2"},
		{"dependency@0s", "dependency@0s"},
		{"oom@1s:nth=1:pod=1", "oom@1s"},
		{"oom@1s:container=c:pod=2:nth=3:job=a/b", "oom@1s:job=a/b:nth=3:pod=2:container=c"},
		{"oom@1s:nth=2", "oom@1s:nth=2"},
		{"ignore-sigterm+drain@1s+none+oom@2s", "drain@1s+oom@2s+ignore-sigterm"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, err := parseCase(c.name, Transient())
			require.NoError(t, err)
			assert.Equal(t, c.want, h.String())
		})
	}
}

func TestInvalidCaseNames(t *testing.T) {
	const qualifiers = " must be job=NAME, nth=N, pod=N or container=NAME, with N from 1"
	for _, c := range []struct{ name, want string }{
		{"drain@1s", `unknown failure "drain": supported values: oom, pull`},
		{"oom", "oom must have a time, as in oom@30s"},
		{"oom@-1ns", "oom must have a time, as in oom@30s"},
		{"pull@step2", "pull must have a time, as in pull@30s"},
		{"oom@1s:nth=0", `"nth=0"` + qualifiers},
		{"oom@1s:pod=0", `"pod=0"` + qualifiers},
		{"oom@1s:pod=x", `"pod=x"` + qualifiers},
		{"oom@1s:node=1", `"node=1"` + qualifiers},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := parseCase(c.name, Named("oom", "pull"))
			assert.EqualError(t, err, fmt.Sprintf("case %q: %s", c.name, c.want))
		})
	}
}
