package cmdinput

// The external tests use these private names.

var HelmTimeout = &helmTimeout
var MaxHelmOutput = &maxHelmOutput
