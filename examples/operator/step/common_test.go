package step

import "time"

// load is the step that both tests run.
var load = Step{Name: "load", Image: "loader:3", RetryOn: []int32{75}, Wait: 10 * time.Minute, Tries: 3}
