// Package explore tries every failure at every moment. It runs a scenario once undisturbed, and
// then again for each [Disruption] at each moment that can matter.
//
// In a test, call simtest.Explore or simtest.Search. In a program, fill in a [Search]. Its Run
// function builds and runs one case, so the Jobs may come from anywhere, even from an operator
// that creates them later.
//
// # Moments
//
// The moments come from the undisturbed run. Between each two changes of a Job or its pods, a
// disruption is tried just after the first change, halfway, just inside the grace period before the
// next change, a second before that change, and in the same instant. If a container got SIGTERM, the
// case is repeated with containers that ignore the signal. For a further disruption, the moments
// come from the run with the earlier ones. Nothing is tried between two changes of one instant.
//
// In a Job with more than eight pods, the first, middle and last pod represent the others. Of a
// CronJob, only the first Job is disrupted.
//
// # Cases
//
// A case is one history of disruptions. Its name is enough to replay it:
//
//	none                       the undisturbed run
//	drain@1s                   one second after the Job's creation, its first pod's node is drained
//	drain@1s+ignore-sigterm    the same, and containers ignore SIGTERM
//	drain@1s+oom@2m:pod=2      the same drain; later the second pod is OOM-killed
//
// The qualifiers after the time select the target. If there are several Jobs, job=NAME selects by
// name, generateName or CronJob, and nth=N by the order of creation among the selected Jobs. Pods
// are numbered in the order of their creation, and container=NAME names a container.
package explore
