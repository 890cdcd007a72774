// Command jobsim simulates Kubernetes Jobs, CronJobs and Pods in virtual time and prints the
// result as kubectl would.
//
// These commands check manifests:
//
//	jobsim run FILE…              runs Jobs, CronJobs and Pods
//	jobsim run FILE… -- kubectl … runs them, then runs a kubectl command
//	jobsim whatif FILE…           tries every failure at every moment, and proposes changes
//	jobsim lint FILE…             finds Jobs and CronJobs that will misbehave
//	jobsim cron FILE…             shows when CronJobs run and which runs they skip
//
// These commands read what kubectl has exported from a real cluster:
//
//	jobsim diagnose EXPORT…       says why a Job failed or is stuck, and what it does next
//	jobsim timeline FILE…         draws a saved run, simulated or real
//	jobsim learn PODS…            derives a Workload from real pods
//
// These commands give the odds:
//
//	jobsim sweep FILE…            estimates how often Jobs complete
//	jobsim choose FILE…           finds the smallest backoffLimit for a target probability
//	jobsim bounds FILE…           computes a Job's best-case and worst-case duration and pod count
//	jobsim merge SHARD…           combines the shards of a sweep
//
// These commands teach:
//
//	jobsim lessons [NUMBER]       lists, prints and plays the built-in lessons
//	jobsim shell [FILE]           opens a shell on a simulated cluster
//	jobsim play STORY…            replays stories (saved sessions) and checks their output
//
// Every command accepts --help. A FILE holds manifests in YAML or JSON. It may be a directory,
// or - for standard input, and may be given with -f.
//
// A Workload says what the containers do; see "jobsim help workload". If no Workload describes a
// container, jobsim uses the annotation jobsim.dev/run-time and the container's command. It follows
// a command that only sleeps, prints and exits, and recognizes some commands that never succeed.
// If neither applies, a native sidecar runs until its pod ends, and any other container is assumed
// to succeed after five seconds, with a warning. A Cluster document describes nodes and failures;
// see "jobsim help cluster".
//
// The help of each command gives its exit statuses. For run they are:
//
//	0  all Jobs completed
//	1  a Job failed, or the kubectl command after -- failed
//	2  the input or the flags are invalid, the output could not be written, or
//	   a warning was printed with --fail-on-warning
//	3  the run stopped early: at --until, at a limit, on an interrupt, or because it was stuck
//
// A second interrupt ends the program immediately, as does an interrupt while the program is
// reading files or writing the result.
package main

import (
	"context"
	"os"

	"github.com/jobsim/jobsim/internal/cli"
)

func main() {
	os.Exit(cli.Run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
