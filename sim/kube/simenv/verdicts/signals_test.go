package verdicts

import (
	"os"
	"os/signal"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestOperatorThatCatchesSignals(t *testing.T) {
	search(t, "fixed/notify", "", operator{only: "evict", step: sound, setup: func(t testing.TB, _ client.Client) {
		_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
		t.Cleanup(stop)
	}})
}
