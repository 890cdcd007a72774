// Command schema lists every Kubernetes API type that is reachable from a Job, Pod or CronJob, with its
// JSON fields and their types. Package sim/manifest embeds the output to tell a typo from a field that
// is not simulated, without importing k8s.io.
//
// After changing the k8s.io version, run this in internal/conformance. A test fails until you do.
//
//	go run ./schema >../../sim/manifest/known/kubernetes.txt
package main

import (
	"fmt"
	"os"
	"reflect"
	"runtime/debug"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
)

// roots are the API kinds that a manifest may contain. The generated schema lists them and every type that they use.
var roots = []reflect.Type{
	reflect.TypeFor[batchv1.Job](),
	reflect.TypeFor[batchv1.JobList](),
	reflect.TypeFor[batchv1.CronJob](),
	reflect.TypeFor[batchv1.CronJobList](),
	reflect.TypeFor[corev1.Pod](),
	reflect.TypeFor[corev1.PodList](),
	reflect.TypeFor[corev1.List](),
}

func main() {
	if err := write(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// apiVersion is the version of k8s.io/api that this program is linked with.
func apiVersion() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	for _, dep := range info.Deps {
		if dep.Path == "k8s.io/api" {
			return dep.Version
		}
	}
	return "unknown"
}
