// Package quiet turns off the metrics of Kubernetes' work queues. With metrics, each queue wakes up twice a
// second, which makes days of virtual time slow to run.
package quiet

import (
	"fmt"
	_ "unsafe" // for go:linkname

	"k8s.io/client-go/util/workqueue"
)

//go:linkname globalMetricsProvider k8s.io/client-go/util/workqueue.globalMetricsProvider
var globalMetricsProvider workqueue.MetricsProvider

// noMetrics is client-go's initial no-op provider of work queue metrics. It is saved before another package installs
// the real provider, because Go initializes independent packages in import path order and this package comes first.
var noMetrics = globalMetricsProvider

// Queues turns off metrics for work queues that are created after the call.
func Queues() { globalMetricsProvider = noMetrics }

// Provider returns the type name of the metrics provider that new work queues use.
func Provider() string { return fmt.Sprintf("%T", globalMetricsProvider) }
