package cli

// The external tests use these private names.

const WorkloadHelp = workloadHelp

var DeprecatedSpellings = deprecatedSpellings
var NewRoot = newRoot
var StartsWithFile = startsWithFile
var ExpandPatterns = expandPatterns
