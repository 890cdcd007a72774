package cmdinput

// The external tests use these private names.

var HelmTimeout = &renderTimeout
var MaxHelmOutput = &maxRenderOutput
