package oddscmd

// The external tests use these private names.

var SweepOutputs = sweepOutputs
