package workload

import "fmt"

// WithLog returns a copy of the outcome with its Log set to lines. The lines may contain the
// placeholders listed at [Task.WithLog].
//
// Deprecated: Use [Task.WithLog], or set Log.
func (o Outcome) WithLog(lines ...string) Outcome { return newLog(lines).apply(Attempt{}, o) }

// String formats p as a number, such as "0.4".
//
// Deprecated: A Probability is a float64; format it with package fmt.
func (p Probability) String() string { return fmt.Sprint(float64(p)) }
