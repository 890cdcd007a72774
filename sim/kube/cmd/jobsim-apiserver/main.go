// Command jobsim-apiserver serves the Kubernetes API of a simulated cluster to
// kubectl, Helm and clients in other languages.
//
//	jobsim-apiserver --kubeconfig FILE --do 'fail x2, succeed after 1m' --speed 60
//
// It listens on a free loopback port, with a self-signed certificate and a random
// token. It creates FILE, which must not exist, when it is ready for requests. On
// SIGINT, SIGTERM or SIGHUP it stops and removes FILE, unless FILE has changed.
//
// Tests control time, workloads and faults through the routes under /jobsim/, which
// docs/reference/clients.md in the repository describes.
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
	"math"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/jobsim/jobsim/internal/util/version"
)

const usage = `Usage: jobsim-apiserver --kubeconfig FILE [flags]

Serves the Kubernetes API of a simulated cluster on a loopback port, until it is interrupted.

  --kubeconfig FILE  the kubeconfig to create when the server is ready; must not exist
  --do LINE          what the regular containers do, such as 'fail x2, succeed after 1m'
  --workload FILE    a Workload document, instead of --do
  --cluster FILE     a Cluster document, with nodes, faults and steps
  --seed N           the seed of all random choices (default 0)
  --crds PATH        a file or folder of CustomResourceDefinitions; may be repeated
  --speed N          virtual seconds per real second (default 1); 0 pauses the clock
  --exit-with-stdin  stop when standard input closes, as when the parent process dies
  --version          print the version, and exit

A container that neither --do nor a rule describes follows its command, if that is as simple as
'sleep 30; exit 1'. Otherwise it is assumed to succeed after 5s, and the client gets a warning.

These requests control the simulation. They need the kubeconfig's token.

  POST /jobsim/advance?for=10m       let time pass; ?until=done waits for the Jobs, and
                                     &wait=500ms gives watching clients longer to react
  POST /jobsim/speed?factor=60       change the speed
  PUT  /jobsim/workload              replace the workload with the line or document in the body
  POST /jobsim/step                  apply the step in the body, such as {loseNode: east}
  POST /jobsim/reset?seed=7          start again; the body may be a Cluster document
  GET  /jobsim/result/NAMESPACE/JOB  get a Job's outcome and its explanation
`

// options holds the values of the flags.
type options struct {
	kubeconfig, do, workload, cluster string
	seed                              uint64
	exitWithStdin, version            bool
	crds                              []string
	speed                             float64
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
	if o.version {
		fmt.Fprint(stdout, version.Text("jobsim-apiserver"))
		return 0
	}
	in, err := o.read()
	if err != nil {
		return fail(2, err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if o.exitWithStdin {
		go func() {
			defer stop()
			_, _ = io.Copy(io.Discard, os.Stdin) // an error also means that the input has ended
		}()
	}
	api, err := newService(ctx, in, stderr)
	if err != nil {
		return fail(2, err)
	}
	s, err := listen(api, stderr)
	if err != nil {
		return fail(1, err)
	}
	defer s.stop()
	remove, err := writeKubeconfig(o.kubeconfig, s)
	if err != nil {
		return fail(2, err)
	}
	defer remove()
	path := o.kubeconfig
	if strings.ContainsAny(path, ` \`) {
		path = `"` + path + `"`
	}
	fmt.Fprintf(stdout, "Serving on %s. Try: kubectl --kubeconfig %s get jobs\n", s.url, path)
	select {
	case <-ctx.Done():
		return 0
	case err = <-s.failed:
	case err = <-api.failed:
	}
	return fail(1, err)
}

func parseFlags(args []string) (o options, err error) {
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&o.kubeconfig, "kubeconfig", "", "")
	flags.StringVar(&o.do, "do", "", "")
	flags.StringVar(&o.workload, "workload", "", "")
	flags.StringVar(&o.cluster, "cluster", "", "")
	flags.BoolVar(&o.exitWithStdin, "exit-with-stdin", false, "")
	flags.BoolVar(&o.version, "version", false, "")
	speed := flags.String("speed", "1", "")
	seed := flags.String("seed", "0", "")
	flags.Func("crds", "", func(path string) error {
		o.crds = append(o.crds, path)
		return nil
	})
	if err := flags.Parse(args); err != nil || o.version {
		return o, err
	}
	switch {
	case flags.NArg() > 0:
		return o, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	case o.kubeconfig == "":
		return o, errors.New("--kubeconfig is required")
	case o.do != "" && o.workload != "":
		return o, errors.New("--do and --workload cannot be used together")
	}
	if o.speed, err = parseSpeed(*speed); err != nil {
		return o, fmt.Errorf("--speed %s: %w", *speed, err)
	}
	if o.seed, err = parseSeed(*seed); err != nil {
		return o, fmt.Errorf("--seed %s: %w", *seed, err)
	}
	return o, nil
}

func parseSpeed(text string) (float64, error) {
	speed, err := strconv.ParseFloat(text, 64)
	if err != nil || !(speed >= 0 && speed <= maxSpeed) {
		return 0, fmt.Errorf("must be a number that is at least 0 and at most %d", maxSpeed)
	}
	return speed, nil
}

func parseSeed(text string) (uint64, error) {
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("must be a whole number from 0 to %d", uint64(math.MaxUint64))
	}
	return seed, nil
}
