// Package round defines this module's test flags and derives the seeds of a test run. Every test package
// imports it, so that all of them accept this command, even if they do not use the flags:
//
//	go test ./... -args -scenarios 20000 -seed 7
package round

import (
	"errors"
	"flag"
	"fmt"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/util/random"
)

// These are the command-line flags that all test packages of the module accept.
var (
	// Seed is the base seed from which the seed of every random test case is derived. Test runs with different base
	// seeds share no test case.
	Seed = flag.Uint64("seed", 1, "the `seed` of the run, from which those of the scenarios, specs and worlds are derived")
	// Scenarios is the number of random scenarios that TestJobs runs.
	Scenarios = flag.Int("scenarios", 2000, "how many random scenarios `N` TestJobs plays")
	// CronScenarios is the number of random scenarios that TestCronJobs runs.
	CronScenarios = flag.Int("cron-scenarios", 300, "how many random scenarios `N` TestCronJobs plays")
	// Specs is the number of random objects that each test in package api compares.
	Specs = flag.Int("specs", 3000, "how many random specs `N` each test of api compares")
	// Worlds is the number of random clusters that each test in package kubectl prints.
	Worlds = flag.Int("worlds", 400, "how many random worlds `N` each test of kubectl compares")
	// Draws is the number of random cases that each test in package cronjob compares.
	Draws = flag.Int("draws", 1000, "how many random cases `N` each test of cronjob compares")
	// Pods and Whole are the numbers of random pods that TestPods and TestWholeKubelet in package kubelet run.
	// Clusters is the number of random clusters that TestClusters in package cluster runs.
	Pods     = flag.Int("pods", 100, "how many random pods `N` TestPods of kubelet plays")
	Whole    = flag.Int("whole", 50, "how many random pods `N` TestWholeKubelet plays")
	Clusters = flag.Int("clusters", 100, "how many random clusters `N` TestClusters plays")
	// Without names the features that the scenario generator must not use, separated by semicolons.
	Without = flag.String("without", "", "`features` to leave out, separated by semicolons")
	// With names the features that every scenario of TestJobs and TestCronJobs must have, separated by semicolons.
	With = flag.String("with", "", "`features` that each scenario has, separated by semicolons")
	// Red is the path of a file to which the seeds of failed scenarios are appended. If it is set, a test continues
	// after a failure.
	Red = flag.String("red", "", "the `file` to which the seeds of failed scenarios are appended; more than one is looked for then")

	only seedList
)

func init() {
	flag.Var(&only, "scenario", "the `seeds` of single scenarios, specs or worlds to play instead of a run, separated by commas")
}

// seedList is a flag.Value that holds comma-separated seeds.
type seedList []uint64

// String implements flag.Value.
func (l *seedList) String() string {
	texts := make([]string, len(*l))
	for i, seed := range *l {
		texts[i] = Name(seed)
	}
	return strings.Join(texts, ",")
}

// Set implements flag.Value.
func (l *seedList) Set(text string) error {
	for part := range strings.SplitSeq(text, ",") {
		seed, err := strconv.ParseUint(strings.TrimSpace(part), 0, 64)
		if err != nil {
			return errors.Unwrap(err)
		}
		*l = append(*l, seed)
	}
	return nil
}

// Name formats a seed as the -scenario flag accepts it.
func Name(seed uint64) string { return fmt.Sprintf("0x%016x", seed) }

// Seeds returns the seeds of n random test cases, derived from the -seed flag. kind, such as "scenario", gives each
// sort of test case its own sequence. If the -scenario flag is set, Seeds returns that flag's seeds instead.
func Seeds(kind string, n int) []uint64 {
	if len(only) > 0 {
		return only
	}
	seeds := make([]uint64, n)
	for i := range seeds {
		seeds[i] = SeedOf(*Seed, kind, i)
	}
	return seeds
}

// SeedOf returns the seed of the i-th test case of the given kind, in a test run with the base seed run.
func SeedOf(run uint64, kind string, i int) uint64 {
	source := random.New(run).Name(kind).Number(int64(i)).Source()
	return source.Uint64()
}

// LeftOut returns the features named by the -without flag, which no generated scenario may have.
func LeftOut() []string { return split(*Without) }

// Drawn returns the features named by the -with flag, which every generated scenario must have.
func Drawn() []string { return split(*With) }

func split(features string) []string {
	if features == "" {
		return nil
	}
	return strings.Split(features, ";")
}
