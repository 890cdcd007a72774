// Package seed makes property tests repeatable. Every package that has such tests imports it for
// its side effect: rapid then tries the same cases in every run, unless the flag -rapid.seed or the
// environment variable RAPID_SEED gives another seed. With the seed 0, rapid picks new cases.
package seed

import (
	"flag"
	"os"

	_ "pgregory.net/rapid" // defines the flag
)

const fixed = "20261125"

// The command line is parsed later, so it overrides this value.
func init() {
	if os.Getenv("RAPID_SEED") != "" {
		return
	}
	if err := flag.Set("rapid.seed", fixed); err != nil {
		panic(err)
	}
}
