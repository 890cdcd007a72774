package adapter_test

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
)

// t stands for the parameter of a test function. To run the example, copy its body into such a function.
var t *testing.T

// An example gets no *testing.T, so this test runs the example.
func TestExample(test *testing.T) {
	t = test
	Example()
}

// The request has no idempotency key, so the search finds a case in which a retry charges again.
func Example() {
	// This is the code under test.
	charge := func(client *http.Client) error {
		response, err := client.Post("https://bank.example/charges", "text/plain", nil)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		return nil
	}

	// In func TestCharge(t *testing.T):
	scenario := simtest.Scenario{Job: job.New("bill", "bill:1")}
	scenario.WantFailure = "charged 2 times" // leave this out to test a program that should pass
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		var charges atomic.Int32
		bank := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { charges.Add(1) })
		return simtest.Program{
			Main: func(ctx context.Context) error {
				return charge(&http.Client{Transport: adapter.Transport(ctx, bank)})
			},
			Check: func(r sim.Result) {
				if r.Status != job.Complete || charges.Load() != 1 {
					t.Errorf("The Job is %s, and has charged %d times.", r.Status, charges.Load())
				}
			},
		}
	})
}
