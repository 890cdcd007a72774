// Package simenv tests code that creates Jobs. [Explore] runs the code once for each failure and moment,
// and fails the test if the code hangs or misreports a Job's outcome:
//
//	simenv.Explore(t, simenv.Scenario{Run: func(t testing.TB, c *simenv.Case) error {
//		return runJob(t.Context(), kubernetes.NewForConfigOrDie(c.Config))
//	}})
//
// For an operator, set the [Scenario]'s Env, Operator, Create and Result instead of Run.
//
// [Attach] runs a controller-runtime envtest suite on a simulated cluster. Call it before the environment starts:
//
//	k, err := simenv.Attach(testEnv, sim.Config{Workload: workload.MustParseRun("fail x2, succeed after 1m")})
//	cfg, err := testEnv.Start()
//
// The environment installs its CustomResourceDefinitions and webhooks as usual. As in envtest, no
// controller acts, so tests can write the status of Jobs and pods by hand. To run the Jobs, let
// virtual time pass:
//
//	err = k.RunFor(10 * time.Minute)
//
// All controllers then act on all objects, including the objects that earlier tests have left.
//
// Unlike package kube, this package checks the CEL rules of custom resources. It imports
// k8s.io/apiextensions-apiserver to do so.
package simenv

import (
	"context"
	"errors"
	"net"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/internal/celrules"
	"github.com/jobsim/jobsim/sim/kube/internal/httpapi"
)

// init makes the process's first DNS lookup, which creates the resolver's channels. Otherwise envtest's
// Environment.Start, which looks up localhost, might create the channels inside a testing/synctest bubble. Any later
// lookup outside that bubble would then crash the process.
func init() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = net.DefaultResolver.LookupHost(ctx, "localhost") // env.Start reports a failure
}

// Attach creates a cluster and makes env use it, by setting env.Config and env.UseExistingCluster.
// Call it before env.Start. The cluster needs no cleanup.
//
// No controller acts, not even the garbage collector, except during [kube.Cluster.Run], RunFor,
// RunUntil or Follow, or while time passes in a testing/synctest bubble.
//
// Outside a bubble, a run lets clients react to each change that they watch. Before it advances
// virtual time, it waits until the clients have been silent for 0.1 s of real time, but at most 1 s.
// Once a run has waited 5 s in total, these times shrink to 2 ms and 20 ms. The clients' own timers
// stay in real time.
//
// If cfg.Start is zero, the cluster's clock starts at the present. The clock stands still between
// runs, so the creation and deletion timestamps of kinds other than Job, CronJob and Pod then show
// the real time if that is later.
//
// The API server is in memory. env.AddUser, env.ControlPlane and the kubeconfig in env.KubeConfig
// therefore do not work.
func Attach(env *envtest.Environment, cfg sim.Config) (*kube.Cluster, error) {
	switch {
	case env == nil:
		return nil, errors.New("simenv: Attach: the environment is nil")
	case len(env.KubeConfig) > 0:
		return nil, errors.New("simenv: Attach: the environment already has a KubeConfig: call Attach before Start, on a new Environment")
	}
	startsNow := cfg.Start.IsZero()
	if startsNow {
		cfg.Start = time.Now().UTC().Truncate(time.Second)
	}
	k, err := kube.New(cfg)
	if err != nil {
		return nil, err
	}
	server := k.Handler().(*httpapi.Server)
	server.CompileRules = celrules.Compile
	server.HoldControllers = true
	server.RealTimestamps = startsNow
	server.AwaitClients = true
	env.Config = k.RESTConfig()
	env.UseExistingCluster = new(true)
	return k, nil
}
