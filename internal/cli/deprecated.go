package cli

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim/sim/kubectl"
)

// deprecatedSpellings maps old flag spellings of jobsim run, in the style of Go's flag package, to
// the current spellings. Help does not list the old spellings, and pflag would reject them.
var deprecatedSpellings = map[string]string{
	"-until": "--until", "-seed": "--seed", "-start": "--start", "-show": "--show", "-workload": "--workload",
	"-help": "--help", "--h": "--help", "--o": "--output", "--w": "--watch",
}

// respell rewrites deprecated syntax in the arguments of jobsim run: old flag spellings, and a file
// name after --. It does not change flag values or a kubectl command.
func respell(root *cobra.Command, args []string) []string {
	if len(args) == 0 || args[0] != "run" {
		return args
	}
	run, _, err := root.Find(args[:1])
	if err != nil {
		return args
	}
	args = slices.Clone(args)
	for i := 1; i < len(args); i++ {
		if args[i] == "--" {
			if !startsWithFile(args[i+1:]) {
				break
			}
			// As in the standard flag package, -- applies to one file, and flags may follow it.
			args = slices.Delete(args, i, i+1)
			if args[i] != "-" && strings.HasPrefix(args[i], "-") {
				args[i] = "./" + args[i]
			}
			continue
		}
		name, _, _ := strings.Cut(args[i], "=")
		if current, ok := deprecatedSpellings[name]; ok {
			args[i] = current + args[i][len(name):]
		}
		if takesNextArgument(run.Flags(), args[i]) {
			i++
		}
	}
	return args
}

// startsWithFile reports whether the arguments after -- begin with a file name, not a kubectl
// command. A missing file counts if its name has an extension, so that the error names the file.
func startsWithFile(args []string) bool {
	isKubectl := func(word string) bool { return word == "kubectl" || word == "help" || kubectl.Flags(word).HasFlags() }
	if len(args) == 0 || slices.ContainsFunc(args, isKubectl) {
		return false
	}
	name := args[0]
	_, err := os.Stat(name)
	return err == nil || name == "-" || strings.Contains(name, ".") && !strings.HasPrefix(name, "-")
}

// takesNextArgument reports whether arg is a flag whose value is the next argument.
func takesNextArgument(flags *pflag.FlagSet, arg string) bool {
	needsValue := func(f *pflag.Flag) bool { return f != nil && f.NoOptDefVal == "" }
	if name, ok := strings.CutPrefix(arg, "--"); ok {
		return needsValue(flags.Lookup(name))
	}
	if !strings.HasPrefix(arg, "-") {
		return false
	}
	for i := 1; i < len(arg) && arg[i] != '='; i++ { // a group of shorthands, such as -wf
		if needsValue(flags.ShorthandLookup(arg[i : i+1])) {
			return i == len(arg)-1
		}
	}
	return false
}
