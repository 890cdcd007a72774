package demo

import (
	"testing"
	"time"

	"github.com/benbjohnson/clock"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

func TestBackOff(t *testing.T) {
	c := simtest.New(t, sim.Config{Workload: failsTwice}, migrate)
	mock := clock.NewMock()
	live := sim.Follow(c, mock)
	defer live.Stop()

	wantPods := func(want int) {
		err := live.Do(func(c *sim.Cluster) error {
			if got := len(c.PodsOf("default", "migrate")); got != want {
				t.Errorf("got %d pods after %v, want %d", got, c.Elapsed(), want)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	mock.Add(39 * time.Second)
	wantPods(1) // the first pod failed at 30s
	mock.Add(time.Second)
	wantPods(2) // the back-off of 10s is over
}
