package verdicts

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

type slowWrites struct{ http.RoundTripper }

func (s slowWrites) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet {
		time.Sleep(time.Millisecond)
	}
	return s.RoundTripper.RoundTrip(r)
}

// withSlowWrites follows "A time in the status" in docs/operators.md.
func withSlowWrites(s *simenv.Scenario) {
	operator := s.Operator
	s.Operator = func(t testing.TB, c *simenv.Case) {
		c.Config.Wrap(func(next http.RoundTripper) http.RoundTripper { return slowWrites{next} })
		slow, err := client.New(c.Config, client.Options{})
		require.NoError(t, err)
		operator(t, &simenv.Case{Config: c.Config, Client: slow})
	}
}

func TestTimeInTheStatus(t *testing.T) {
	stamps := func(precision time.Duration, with func(*simenv.Scenario)) operator {
		stamp := func(r *round) { r.Data["reconciledAt"] = time.Now().Truncate(precision).Format(time.RFC3339Nano) }
		return operator{only: "oom@30s", with: with, after: stamp, step: func(r *round) string {
			stamp(r)
			return sound(r)
		}}
	}
	search(t, "bug/microseconds", "write loop", stamps(time.Microsecond, withSlowWrites))
	search(t, "bug/milliseconds", "write loop", stamps(time.Millisecond, withSlowWrites))
	search(t, "missed/seconds", "", stamps(time.Second, withSlowWrites))
	search(t, "missed/instant-writes", "", stamps(time.Microsecond, nil))

	search(t, "fixed/only-with-a-change", "", operator{only: "oom@30s", with: withSlowWrites, step: func(r *round) string {
		phase := sound(r)
		if phase != r.Data["phase"] {
			r.Data["changedAt"] = time.Now().Format(time.RFC3339Nano)
		}
		return phase
	}})
	filters := stamps(time.Microsecond, withSlowWrites)
	filters.events = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool { return e.ObjectNew.GetName() != "task" }}
	search(t, "fixed/predicate", "", filters)
}
