// Package seed makes property tests repeatable. Every package that has such tests imports it for
// its side effect: rapid then tries the same cases in every run, unless the flag -rapid.seed or the
// environment variable RAPID_SEED gives another seed. With the seed 0, rapid picks new cases.
// Unless JOBSIM_SLOW is set, each property also gets fewer cases than rapid's default of 100.
package seed

import (
	"flag"
	"os"

	_ "pgregory.net/rapid" // defines the flag
)

const fixed = "20261125"

func init() {
	setDefault("rapid.seed", "RAPID_SEED", fixed)
	if os.Getenv("JOBSIM_SLOW") == "" {
		setDefault("rapid.checks", "RAPID_CHECKS", "40")
	}
}

// setDefault sets a flag, unless its environment variable is set. The command line is parsed later, so it overrides the value.
func setDefault(name, variable, value string) {
	if os.Getenv(variable) != "" {
		return
	}
	if err := flag.Set(name, value); err != nil {
		panic(err)
	}
}
