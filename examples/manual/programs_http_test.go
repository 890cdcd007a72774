package demo

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
)

// Charge is your code. It does not import jobsim.
func Charge(ctx context.Context, client *http.Client) error {
	request, _ := http.NewRequestWithContext(ctx, "POST", "https://bank.example/charges", nil)
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the bank says %s", response.Status)
	}
	return nil
}

func TestCharge(t *testing.T) {
	scenario := simtest.Scenario{Job: job.New("bill", "bill:1"), Outage: 5 * time.Minute}
	scenario.WantFailure = "charged 2 times" // leave this out to test a program that should pass
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		var charges atomic.Int32
		bank := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { charges.Add(1) })
		return simtest.Program{
			Main: func(ctx context.Context) error {
				return Charge(ctx, &http.Client{Transport: adapter.Transport(ctx, bank)})
			},
			Check: func(r sim.Result) {
				if r.Status != job.Complete || charges.Load() != 1 {
					t.Errorf("The Job is %s, and has charged %d times.", r.Status, charges.Load())
				}
			},
		}
	})
}
