package simtest

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
)

// onFailedCall returns a Main that makes one call, and calls react if the call fails.
func onFailedCall(react func()) func(context.Context) error {
	return func(ctx context.Context) error {
		err := Call(ctx, "charge", func() error { return nil })
		if err != nil {
			react()
		}
		return err
	}
}

func TestAPassingSearchWarnsOfAPanic(t *testing.T) {
	main := onFailedCall(func() { panic("\n\nmock: Unexpected Method Call\nRefund()") })
	r := record(t, Scenario{Job: payJob()}, unchecked(main))
	assert.False(t, r.Failed())
	assert.Equal(t, 1, strings.Count(r.Messages(), "panic: mock: Unexpected Method Call\n"), r.Messages())
	assert.NotContains(t, r.Messages(), "Refund")

	command := regexp.MustCompile(`go test -v .* -jobsim.case=(\S+)`).FindStringSubmatch(r.Messages())
	require.NotNil(t, command, r.Messages())
	r = record(t, oneCase(payJob(), command[1]), unchecked(main))
	assert.False(t, r.Failed())
	assert.Regexp(t, `(?s)^Warning: Main panicked.*Refund.*panics_test.go`, r.Messages())
}

func TestNoWarningOfAPanic(t *testing.T) {
	panicsOnceKilled := func(ctx context.Context) error {
		if ProcessOf(ctx).TryStep("charge") != nil {
			panic("a real process would not get here")
		}
		return nil
	}
	for name, setup := range map[string]func(testing.TB) Program{
		"an error":     unchecked(onFailedCall(func() {})),
		"after a kill": unchecked(panicsOnceKilled),
		"a failing search": func(t testing.TB) Program {
			return Program{onFailedCall(func() { panic("oops") }), func(r sim.Result) { assert.Equal(t, 1, r.Pods) }}
		},
	} {
		assert.NotContains(t, record(t, Scenario{Job: payJob()}, setup).Messages(), "Warning:", name)
	}
}
