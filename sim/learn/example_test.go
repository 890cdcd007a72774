package learn_test

import (
	"fmt"
	"os"

	"github.com/jobsim/jobsim/sim/learn"
)

// This example learns a workload from a failed pod and its successful replacement. Two pods are far too few,
// so the generated document warns that the sample is small.
func ExampleFrom() {
	pods, err := learn.Read("pods.yaml", []byte(`
apiVersion: v1
kind: List
items:
- kind: Pod
  metadata: {name: pi-1, creationTimestamp: "2026-01-01T00:00:00Z", labels: {job-name: pi}}
  spec: {restartPolicy: Never, containers: [{name: main}]}
  status:
    phase: Failed
    containerStatuses:
    - name: main
      state: {terminated: {exitCode: 3, startedAt: "2026-01-01T00:00:02Z", finishedAt: "2026-01-01T00:00:09Z"}}
- kind: Pod
  metadata: {name: pi-2, creationTimestamp: "2026-01-01T00:00:19Z", labels: {job-name: pi}}
  spec: {restartPolicy: Never, containers: [{name: main}]}
  status:
    phase: Succeeded
    containerStatuses:
    - name: main
      state: {terminated: {exitCode: 0, startedAt: "2026-01-01T00:00:21Z", finishedAt: "2026-01-01T00:01:21Z"}}
`))
	if err != nil {
		fmt.Println(err)
		return
	}
	if err := learn.From(pods).WriteWorkload(os.Stdout); err != nil {
		fmt.Println(err)
	}
	// Output:
	// # Learned from 2 pods. Comments give the observed values, each followed by its
	// # 95% confidence interval. Pods record times in whole seconds, so each run time
	// # can be off by up to a second.
	// apiVersion: jobsim.dev/v1alpha1
	// kind: Workload
	// rules:
	//
	// # Job pi, container main: 2 pods
	// # 2 runs ended, 1 failed: 50.0% (9.5% to 90.5%)
	// # The sample is small: with 2 runs, the confidence interval is wide. Collect at least 30.
	// - job: pi
	//   container: main
	//   run:
	//     observedRuns: 2
	//     # 1 of 2 runs: 50.0% (9.5% to 90.5%)
	//     chance: 1/2
	//     then:
	//       do: succeed
	//       # The sample is small: 1 run time.
	//       after: 1m0s
	//     else:
	//       do: exit 3
	//       # The sample is small: 1 run time.
	//       after: 7s
}
