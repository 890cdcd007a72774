//go:build linux && (amd64 || arm64)

package exectest

import (
	"net/http"
	"os"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRabbitMQWorker(t *testing.T) {
	address := os.Getenv("TEST_RABBITMQ")
	if address == "" {
		t.Skip("TEST_RABBITMQ is not set")
	}
	app := simexec.Build(t, "./cmd/worker")
	simtest.ExploreProgram(t, simtest.Scenario{Job: job.New("ship", "ship:1")}, func(t testing.TB) simtest.Program {
		refill(t, address, "book", "lamp")
		shipped := map[string]int{}
		w := app.World(t)
		w.Servers["rabbit:5672"] = adapter.Server{Address: address}
		w.HTTP = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { shipped[r.URL.Path]++ })
		return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
			assert.Equal(t, job.Complete, r.Status)
			assert.Len(t, shipped, 2) // to find repeated orders, also check the counts
		}}
	})
}

func refill(t testing.TB, address string, orders ...string) {
	conn, err := amqp.Dial("amqp://" + address)
	require.NoError(t, err)
	defer conn.Close()
	channel, err := conn.Channel()
	require.NoError(t, err)
	_, err = channel.QueueDelete("orders", false, false, false)
	require.NoError(t, err)
	_, err = channel.QueueDeclare("orders", true, false, false, false, nil)
	require.NoError(t, err)
	for _, order := range orders {
		require.NoError(t, channel.Publish("", "orders", false, false, amqp.Publishing{Body: []byte(order)}))
	}
}
