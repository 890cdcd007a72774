package story

import "regexp"

// Stories do not record jobsim's own warnings (see Session.warnOwn), so those can change freely.
// Stories written by the first release did record them, and some errors in those stories quote
// the input. The two expressions describe that release's output: do not update them when a
// message changes.
var (
	recordedWarning = regexp.MustCompile(`(?m)^ *Warning: .*(: not simulated; skipped|known to Kubernetes but not simulated; left out.*)\n`)
	quotedInput     = regexp.MustCompile(`(Object '\w+' is missing|invalid Yaml document separator|<root>: Invalid value).*`)
)

// simulatedList matches the lists of commands and flags in kubectl's help and errors. They grow from
// release to release.
var simulatedList = regexp.MustCompile(`(?m)(^ *Usage: kubectl \w+)(?: \w+)?, with these flags simulated: .*|(; simulated are) .*`)

// An error about the syntax of a file, or about a field of a Workload or Cluster document, ends in
// jobsim's own advice. Only the file, the field and the kind of such an error are compared.
var (
	syntaxAdvice = regexp.MustCompile(`:\d+: (?:error converting YAML to JSON|yaml:|this is a template).*`)
	fieldAdvice  = regexp.MustCompile(`(: (?:Workload|Cluster)\b[^:\n]*: (?:\S+: )?(?:Invalid value|Required value|Duplicate value|Forbidden)).*`)
)

// compared returns the part of a command's output that must match between a story and a run.
func compared(output string) string {
	output = simulatedList.ReplaceAllString(output, "$1$2")
	output = syntaxAdvice.ReplaceAllString(output, ": invalid YAML")
	output = fieldAdvice.ReplaceAllString(output, "$1")
	return quotedInput.ReplaceAllString(recordedWarning.ReplaceAllString(output, ""), "$1")
}
