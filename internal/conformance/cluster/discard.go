package cluster

import "github.com/go-logr/logr"

// discard is a logger that drops all output.
var discard = logr.Discard()
