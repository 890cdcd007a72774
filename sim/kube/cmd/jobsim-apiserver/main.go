// Command jobsim-apiserver serves the Kubernetes API of a simulated cluster to
// kubectl, Helm and clients in other languages.
//
//	jobsim-apiserver --kubeconfig FILE --do 'fail x2, succeed after 1m' --speed 60
//
// It listens on a free loopback port, with a self-signed certificate and a random
// token. It creates FILE, which must not exist, when it is ready for requests. On
// SIGINT, SIGTERM or SIGHUP it stops and removes FILE, unless FILE has changed.
//
// The exit status is 0 after a signal, 1 if the server or the simulation fails, and
// 2 if the flags or the files that they name are invalid.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

// At maxSpeed, virtual time fits in a time.Duration for about one real day.
const maxSpeed = 100_000

const usage = `Usage: jobsim-apiserver --kubeconfig FILE [flags]

Serves the Kubernetes API of a simulated cluster on a loopback port, until it is interrupted.

  --kubeconfig FILE  the kubeconfig to create when the server is ready; must not exist
  --do LINE          what containers do, such as 'fail x2, succeed after 1m'
  --workload FILE    a Workload document, instead of --do
  --crds PATH        a file or folder of CustomResourceDefinitions; may be repeated
  --speed N          virtual seconds per real second (default 1)

A container that neither --do nor a rule describes follows its command, if that is as simple as
'sleep 30; exit 1'. Otherwise it is assumed to succeed after 5s, and the client gets a warning.
`

// options holds the values of the flags.
type options struct {
	kubeconfig, do, workload string
	crds                     []string
	speed                    float64
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	context.AfterFunc(ctx, stop) // a second signal ends the program at once
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// run serves until ctx is done, and returns the exit status.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	fail := func(status int, err error) int {
		fmt.Fprintln(stderr, "jobsim-apiserver:", err)
		return status
	}
	o, err := parseFlags(args)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Fprint(stdout, usage)
		return 0
	}
	if err != nil {
		return fail(2, fmt.Errorf("%w; see jobsim-apiserver --help", err))
	}
	k, err := o.cluster(stderr)
	if err != nil {
		return fail(2, err)
	}
	defer k.Follow(scaledClock{began: time.Now(), speed: o.speed})()
	s, err := listen(k.Handler(), stderr)
	if err != nil {
		return fail(1, err)
	}
	defer s.stop()
	remove, err := writeKubeconfig(o.kubeconfig, s)
	if err != nil {
		return fail(2, err)
	}
	defer remove()
	fmt.Fprintf(stdout, "Serving on %s. Try: kubectl --kubeconfig %s get jobs\n", s.url, o.kubeconfig)
	if err := wait(ctx, k, s); err != nil {
		return fail(1, err)
	}
	return 0
}

func parseFlags(args []string) (o options, err error) {
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&o.kubeconfig, "kubeconfig", "", "")
	flags.StringVar(&o.do, "do", "", "")
	flags.StringVar(&o.workload, "workload", "", "")
	flags.Float64Var(&o.speed, "speed", 1, "")
	flags.Func("crds", "", func(path string) error {
		o.crds = append(o.crds, path)
		return nil
	})
	switch err := flags.Parse(args); {
	case err != nil:
		return o, err
	case flags.NArg() > 0:
		return o, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	case o.kubeconfig == "":
		return o, errors.New("--kubeconfig is required")
	case o.do != "" && o.workload != "":
		return o, errors.New("--do and --workload cannot be used together")
	case !(o.speed > 0 && o.speed <= maxSpeed):
		return o, fmt.Errorf("--speed %v: must be greater than 0 and at most %d", o.speed, maxSpeed)
	}
	return o, nil
}

// wait returns nil when ctx is done, or the error that has stopped the server or the simulation.
func wait(ctx context.Context, k *kube.Cluster, s *server) error {
	for check := time.Tick(250 * time.Millisecond); ; {
		select {
		case <-ctx.Done():
			return nil
		case err := <-s.failed:
			return err
		case <-check:
			if err := k.Do(func(*sim.Cluster) error { return nil }); err != nil {
				return fmt.Errorf("the simulation has stopped: %w", err)
			}
		}
	}
}

// scaledClock is a [sim.Clock] that runs speed times as fast as the system clock.
type scaledClock struct {
	began time.Time
	speed float64
}

func (c scaledClock) Now() time.Time {
	return c.began.Add(time.Duration(float64(time.Since(c.began)) * c.speed))
}

func (c scaledClock) After(d time.Duration) <-chan time.Time {
	return time.After(time.Duration(min(float64(d)/c.speed, 1<<62)))
}
