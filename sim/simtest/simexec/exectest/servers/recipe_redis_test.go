//go:build linux && (amd64 || arm64)

package servers

import (
	"testing"

	"github.com/alicebob/miniredis/v2"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func serveRedis(t testing.TB, w *simexec.World, orders ...string) {
	redis := miniredis.NewMiniRedis() // RunT would listen on a socket
	t.Cleanup(redis.Close)
	redis.ClockTTL(true) // lets keys expire
	w.Servers["redis:6379"] = adapter.InMemory(t, redis.Dial)
	redis.RPush("orders", orders...)
}
